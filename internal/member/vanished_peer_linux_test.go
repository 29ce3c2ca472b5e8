package member

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/etcdserver/api/rafthttp"
	"golang.org/x/sys/unix"
)

// TestVanishedPeer verifies that a learner joins at the URL of a pod that has vanished with its node. The leader sends to a
// learner over pooled connections, and nothing has closed those to the former pod.
func TestVanishedPeer(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for a timeout of TCP")
	}
	t.Parallel()
	for name, answersLast := range map[string]bool{"between two messages": true, "before its answer": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			voters := newFormedCluster(t, 1)
			p := newMember(t, voters)
			awaitVanished := startVanishingPeer(t, p, answersLast)
			request := addLearner(t, voters, p)
			awaitVanished()

			p.start()
			p.joinAndRun(request)
			promote(t, voters, request.MemberID)
		})
	}
}

// pipelineWorkers is how many raft messages etcd posts to one peer at a time.
const pipelineWorkers = 4

type connKey struct{}

// startVanishingPeer listens at the peer URL of p until each of the leader's workers has posted a raft message. Their connections
// then stay open, and receive no packet any more.
func startVanishingPeer(t *testing.T, p *pod, answersLast bool) (awaitVanished func()) {
	t.Helper()
	listener, err := (&net.ListenConfig{KeepAlive: -1}).Listen(t.Context(), "tcp", p.host+":2380")
	must(t, err)

	var posted, deafened sync.WaitGroup
	posted.Add(pipelineWorkers)
	deafened.Add(pipelineWorkers)
	handler := func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != rafthttp.RaftPrefix {
			w.Header().Set("Connection", "close")
			http.NotFound(w, r)
			return
		}
		_, _ = io.Copy(io.Discard, r.Body)
		posted.Done()
		posted.Wait()

		dropIncomingPackets(t, r.Context().Value(connKey{}).(*tls.Conn).NetConn().(*net.TCPConn))
		deafened.Done()
		if !answersLast {
			<-t.Context().Done()
		}
		w.WriteHeader(http.StatusNoContent)
	}
	server := &http.Server{
		Handler: http.HandlerFunc(handler), ReadHeaderTimeout: time.Hour,
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			return context.WithValue(ctx, connKey{}, conn)
		},
	}
	go func() { _ = server.Serve(tls.NewListener(listener, p.cas.peer.clientTLS("peer", net.ParseIP(p.host)))) }()
	t.Cleanup(func() { _ = server.Close() })

	return func() {
		deafened.Wait()
		must(t, listener.Close())
	}
}

// dropIncomingPackets makes the kernel discard all that arrives for a connection, so that TCP acknowledges nothing.
func dropIncomingPackets(t *testing.T, conn *net.TCPConn) {
	t.Helper()
	acceptNothing := unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}}
	socket, err := conn.SyscallConn()
	if err == nil {
		_ = socket.Control(func(fd uintptr) {
			err = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &acceptNothing)
		})
	}
	if err != nil {
		t.Errorf("attach the packet filter: %v", err)
	}
}
