package member

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

func drainRequest(p *pod, drainID string) memberapi.DrainRequest {
	e := p.report().Etcd
	return memberapi.DrainRequest{ClusterID: e.ClusterID, MemberID: e.MemberID, DrainID: drainID}
}

// TestDrain verifies that each drain makes clients reconnect without losing a response or a watch event. The member
// still serves new connections, and rejects a drain for another member.
func TestDrain(t *testing.T) {
	t.Parallel()
	runWithAndWithoutTLS(t, func(t *testing.T, p *pod) {
		c := p.etcd()
		watchCtx, stop := context.WithCancel(t.Context())
		defer stop()
		events := c.Watch(watchCtx, "k", clientv3.WithCreatedNotify())
		<-events
		p.connectSilentClient()
		w := startWriters(t, 10*time.Second, c) // a write whose response is lost fails after this timeout
		for _, drainID := range []string{"first", "second"} {
			before := localAddress(t, c)
			r, err := p.control().Drain(t.Context(), drainRequest(p, drainID))
			must(t, err)
			if d := *r.Etcd.Drained; d != drainID {
				t.Errorf("it reports %q as drained", d)
			}
			waitFor(t, "the client to reconnect", func() bool { return localAddress(t, c) != before })
			putKey(t, c, "k", drainID)
			writeTime := time.Now()
			if e := <-events; e.Err() != nil || len(e.Events) != 1 || string(e.Events[0].Kv.Value) != drainID {
				t.Errorf("the watch did not resume: %v: %+v", e.Err(), e)
			}
			if elapsed := time.Since(writeTime); elapsed > 20*time.Second {
				t.Errorf("the watch resumed after %s; a silent client delayed it", elapsed)
			}
			_, err = p.control().Drain(t.Context(), drainRequest(p, drainID))
			must(t, err)
		}
		w.stop()
		if w.failed > 1 { // stop may cancel one write in progress
			t.Errorf("%d writes failed", w.failed)
		}
		if !p.isReady() {
			t.Error("it is not ready any more")
		}
		other := drainRequest(p, "third")
		other.MemberID++
		_, err := p.control().Drain(t.Context(), other)
		requireRefusal(t, err, "This is member")
		p.restart() // a new process has no drain to report
		if d := *p.report().Etcd.Drained; d != "" {
			t.Errorf("after a restart it reports %q as drained", d)
		}
	})
}

// connectSilentClient opens a connection that looks like gRPC and then sends nothing.
func (p *pod) connectSilentClient() {
	p.t.Helper()
	conn, err := (&net.Dialer{}).DialContext(p.t.Context(), "tcp", p.host+":2379")
	must(p.t, err)
	p.t.Cleanup(func() { _ = conn.Close() })
	if p.plaintext {
		_, err = conn.Write([]byte("PRI"))
		must(p.t, err)
		return
	}
	config := p.cas.client.clientTLS("root")
	config.ServerName, config.NextProtos = p.host, []string{"h2"}
	must(p.t, tls.Client(conn, config).HandshakeContext(p.t.Context()))
}

// localAddress identifies the client's current connection by its local address.
func localAddress(t *testing.T, c *clientv3.Client) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var peerInfo peer.Peer
	_, err := pb.NewKVClient(c.ActiveConnection()).Range(ctx, &pb.RangeRequest{Key: []byte("k")}, grpc.Peer(&peerInfo), grpc.WaitForReady(true))
	must(t, err)
	return peerInfo.LocalAddr.String()
}

// TestDrainRefused verifies that a drain needs an authorized member and a drain ID.
func TestDrainRefused(t *testing.T) {
	t.Parallel()
	p := newCluster(t, 1)[0]
	_, err := p.control().Drain(t.Context(), memberapi.DrainRequest{DrainID: "first"})
	requireRefusal(t, err, "never authorized")
	formCluster(t, []*pod{p})
	_, err = p.control().Drain(t.Context(), drainRequest(p, ""))
	requireRefusal(t, err, "names no withdrawal")
}

// TestManyWatches verifies that streams, which occupy gRPC's workers, neither block requests nor lose an event in a drain.
func TestManyWatches(t *testing.T) {
	t.Parallel()
	m := newSharedMember(t)

	// Opened one by one, the watches would wait 2,000 times for the CPU that parallel tests occupy.
	watches := make([]clientv3.WatchChan, 2000)
	var opening errgroup.Group
	opening.SetLimit(100)
	for i := range watches {
		opening.Go(func() error {
			ctx := metadata.AppendToOutgoingContext(m.ctx, "stream", strconv.Itoa(i)) // The client has a stream for each metadata.
			watches[i] = m.blue.Watch(ctx, "/blue/k", clientv3.WithCreatedNotify())
			if r := <-watches[i]; !r.Created {
				return fmt.Errorf("watch %d was not created: %w", i, cmp.Or(r.Err(), ctx.Err()))
			}
			return nil
		})
	}
	must(t, opening.Wait())

	requireEvent := func(value string) {
		for i, watch := range watches {
			if r := <-watch; len(r.Events) != 1 || string(r.Events[0].Kv.Value) != value {
				t.Fatalf("watch %d has %v and %v, want %q", i, r.Events, r.Err(), value)
			}
		}
	}
	putKey(t, m.green, "/green/k", "served")
	putKey(t, m.blue, "/blue/k", "before")
	requireEvent("before")
	m.succeed(m.control().Drain(m.ctx, drainRequest(m.pod, "first")))
	putKey(t, m.root, "/blue/k", "after")
	requireEvent("after")
}

// TestStopAfterDrain verifies that a member skips its drain delay only if a drain has moved all clients away.
func TestStopAfterDrain(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ isDrained, hasClient, waits bool }{
		"drained":                {isDrained: true},
		"not drained":            {waits: true},
		"a client has come back": {isDrained: true, hasClient: true, waits: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			delay := map[bool]time.Duration{true: 2 * time.Second, false: time.Hour}[c.waits]
			p := newSingleMember(t, func(config *server.Config) { config.DrainDelay = delay })
			putKey(t, p.etcd(), "k", "by the operator")
			if c.isDrained {
				_, err := p.control().Drain(t.Context(), drainRequest(p, "first"))
				must(t, err)
			}
			if c.hasClient {
				putKey(t, etcdClientWithTLS(t, p.cas.client.clientTLS("application"), p), "k", "v")
			}
			start := time.Now()
			p.cancel()
			waitFor(t, "the end of etcd", func() bool { return strings.Contains(p.logs.String(), "etcd is closed") })
			if elapsed := time.Since(start); c.waits && elapsed < delay {
				t.Errorf("it stopped after %s", elapsed)
			}
			must(t, p.stop())
		})
	}
}
