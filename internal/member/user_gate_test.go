package member

import (
	"context"
	"net/http"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// testGate names an operator whose certificate comes from the user.
var testGate = &memberapi.UserGate{Operator: "platform"}

func bootstrapWithGate(t *testing.T, pods []*pod, options restoreOptions) {
	t.Helper()
	for _, p := range pods {
		_, err := p.control().Authorize(t.Context(), memberapi.AuthorizeRequest{
			VolumeID: p.report().Volume.ID, Token: "gated", Members: peersOf(pods), Restore: options.Restore, Origin: options.Origin, Gate: testGate,
		})
		must(t, err)
	}
	for _, p := range pods {
		p.awaitState(memberapi.StateRunning)
	}
}

// requireCode checks the result of a read and of a watch, which need no quorum. It avoids etcd's client, which retries.
func (p *pod) requireCode(commonName string, want codes.Code) {
	p.t.Helper()
	conn, err := grpc.NewClient(p.host+":2379", grpc.WithNoProxy(), grpc.WithDefaultCallOptions(grpc.WaitForReady(true)),
		grpc.WithTransportCredentials(credentials.NewTLS(p.cas.client.clientTLS(commonName))))
	must(p.t, err)
	defer func() { _ = conn.Close() }()
	ctx, cancel := context.WithTimeout(p.t.Context(), time.Minute)
	defer cancel()
	_, readErr := etcdserverpb.NewKVClient(conn).Range(ctx, &etcdserverpb.RangeRequest{Key: []byte("k"), Serializable: true})
	watch, err := etcdserverpb.NewWatchClient(conn).Watch(ctx)
	must(p.t, err)
	create := &etcdserverpb.WatchRequest_CreateRequest{CreateRequest: &etcdserverpb.WatchCreateRequest{Key: []byte("k")}}
	_ = watch.Send(&etcdserverpb.WatchRequest{RequestUnion: create}) // Recv returns the status.
	if _, watchErr := watch.Recv(); status.Code(readErr) != want || status.Code(watchErr) != want {
		p.t.Fatalf("%q reads with %v and watches with %v, want %s", commonName, readErr, watchErr, want)
	}
}

func (p *pod) requireGateClosed() {
	p.t.Helper()
	p.requireCode("root", codes.OK)
	p.requireCode(testGate.Operator, codes.OK)
	p.requireCode("app", codes.Unavailable)
	p.requireCode("", codes.Unavailable)
	code, _, text, err := p.httpClients()["HTTP/1.1"].fetch("/v3/kv/range", `{"key": "aw==", "serializable": true}`)
	if code != http.StatusServiceUnavailable {
		p.t.Fatalf("a JSON client gets %d, %s, %v", code, text, err)
	}
	if p.isReady() {
		p.t.Fatal("the member is ready while it refuses clients")
	}
}

// TestUserGate verifies that a fork serves only Quorate until it is confirmed, and that a restart changes neither state.
func TestUserGate(t *testing.T) {
	t.Parallel()
	for name, fork := range map[string]func(*testing.T) *pod{
		"backup": func(t *testing.T) *pod {
			snapshot, pods := takeSnapshot(t, newSingleMember(t)), newCluster(t, 1)
			must(t, pods[0].stage(snapshot))
			bootstrapWithGate(t, pods, snapshot.restoreOptions())
			return pods[0]
		},
		"survivor": func(t *testing.T) *pod {
			pods := newFormedCluster(t, 2)
			p := pods[0]
			must(t, pods[1].stop())
			waitFor(t, "the end of the quorum", func() bool { return p.report().Etcd.Leader == 0 })
			must(t, p.halt("lost"))
			request := p.forceNewClusterRequest("lost")
			request.Gate = testGate
			_, err := p.control().ForceNewCluster(t.Context(), request)
			must(t, err)
			p.awaitState(memberapi.StateRunning)
			return p
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := fork(t)
			p.requireGateClosed()
			takeSnapshot(t, p) // as a backup does

			must(t, p.stop())
			p.start()
			p.awaitState(memberapi.StateRunning)
			p.requireGateClosed()

			confirmFormed(t, []*pod{p})
			p.requireCode("app", codes.OK)
			p.restart()
			p.requireCode("app", codes.OK)
		})
	}
}

// TestUserGateAwaitsLog verifies that a confirmed member keeps its gate closed while it may lack changes of users.
func TestUserGateAwaitsLog(t *testing.T) {
	t.Parallel()
	pods := newCluster(t, 2)
	bootstrapWithGate(t, pods, restoreOptions{})
	must(t, pods[1].stop())
	must(t, pods[0].markFormed())
	pods[0].requireGateClosed()

	pods[1].start()
	awaitReady(pods[0])
	pods[0].requireCode("app", codes.OK)
	pods[1].requireGateClosed()
}
