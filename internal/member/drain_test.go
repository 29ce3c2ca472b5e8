package member

import (
	"context"
	"crypto/tls"
	"net"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"

	"github.com/quorate/quorate/internal/member/memberapi"
)

func drainRequest(p *pod, withdrawal string) memberapi.DrainRequest {
	e := p.report().Etcd
	return memberapi.DrainRequest{ClusterID: e.ClusterID, MemberID: e.MemberID, Withdrawal: withdrawal}
}

// A drained member's clients connect anew, and miss nothing: what they asked is
// answered, a watch goes on. Nobody but that very member heeds it, and whoever
// still comes is served. So it goes again and again.
func TestDrain(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, p *pod) {
		c := p.etcd()
		watching, stop := context.WithCancel(t.Context())
		defer stop()
		events := c.Watch(watching, "k", clientv3.WithCreatedNotify())
		<-events
		p.silent()
		w := startWriters(t, 10*time.Second, c) // an answer that is lost would take so long
		for _, withdrawal := range []string{"first", "second"} {
			before := connection(t, c)
			r, err := p.control().Drain(t.Context(), drainRequest(p, withdrawal))
			must(t, err)
			if d := *r.Etcd.Drained; d != withdrawal {
				t.Errorf("it reports %q as drained", d)
			}
			waitFor(t, "the client to connect anew", func() bool { return connection(t, c) != before })
			putKey(t, c, "k", withdrawal)
			told := time.Now()
			if e := <-events; e.Err() != nil || len(e.Events) != 1 || string(e.Events[0].Kv.Value) != withdrawal {
				t.Errorf("the watch did not go on: %v: %+v", e.Err(), e)
			}
			if took := time.Since(told); took > 20*time.Second {
				t.Errorf("the watch went on after %s, beside a client that says nothing", took)
			}
			_, err = p.control().Drain(t.Context(), drainRequest(p, withdrawal))
			must(t, err)
		}
		w.stop()
		if w.failed > 1 { // the one that was under way when it was stopped
			t.Errorf("%d writes failed", w.failed)
		}
		if !p.ready() {
			t.Error("it is not ready any more")
		}
		other := drainRequest(p, "third")
		other.MemberID++
		_, err := p.control().Drain(t.Context(), other)
		refusedWith(t, err, "This is member")
		p.restart() // a new process has sent nobody away
		if d := *p.report().Etcd.Drained; d != "" {
			t.Errorf("after a restart it reports %q as drained", d)
		}
	})
}

// silent connects as gRPC does, and says nothing more.
func (p *pod) silent() {
	p.t.Helper()
	conn, err := (&net.Dialer{}).DialContext(p.t.Context(), "tcp", p.host+":2379")
	must(p.t, err)
	p.t.Cleanup(func() { _ = conn.Close() })
	if !p.config.ClientTLS {
		_, err = conn.Write([]byte("PRI"))
		must(p.t, err)
		return
	}
	config := p.as.client.client("root")
	config.ServerName, config.NextProtos = p.host, []string{"h2"}
	must(p.t, tls.Client(conn, config).HandshakeContext(p.t.Context()))
}

// connection names the connection that the client uses now, by its own address.
func connection(t *testing.T, c *clientv3.Client) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var used peer.Peer
	_, err := pb.NewKVClient(c.ActiveConnection()).Range(ctx, &pb.RangeRequest{Key: []byte("k")}, grpc.Peer(&used), grpc.WaitForReady(true))
	must(t, err)
	return used.LocalAddr.String()
}

// A member without etcd has no clients to send away.
func TestDrainRefused(t *testing.T) {
	t.Parallel()
	p := newCluster(t, 1, plain)[0]
	_, err := p.control().Drain(t.Context(), memberapi.DrainRequest{Withdrawal: "first"})
	refusedWith(t, err, "never authorized")
	form(t, []*pod{p})
	_, err = p.control().Drain(t.Context(), drainRequest(p, ""))
	refusedWith(t, err, "names no withdrawal")
}
