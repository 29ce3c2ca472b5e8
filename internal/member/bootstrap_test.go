package member

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

func TestThreeMembersBootstrap(t *testing.T) {
	t.Parallel()
	pods := newCluster(t, 3)
	for _, p := range pods {
		r := p.report()
		if r.State != memberapi.StateWaiting || r.Volume.Contents != memberapi.ContentsEmpty || r.Volume.ID == "" || r.Etcd != nil {
			t.Fatalf("before authorization: %+v", r)
		}
	}
	startTime := time.Now()
	bootstrap(t, pods, "token")
	t.Logf("authorization to all running: %v", time.Since(startTime))
	for _, p := range pods {
		r := p.report()
		if got, want := r.Etcd.ClusterID, r.Volume.Authorization.ClusterID; got != want {
			t.Errorf("etcd says cluster %s, the authorization %s", got, want)
		}
		if got, want := r.Etcd.MemberID, r.Volume.Authorization.MemberID; got != want {
			t.Errorf("etcd says member %s, the authorization %s", got, want)
		}
		if p.isReady() {
			t.Errorf("%s is ready before the cluster is confirmed as formed", p.config.Name)
		}
	}
	confirmFormed(t, pods)
	checkAgreement(t, pods)
	checkRestartWithoutOperator(t, pods)
}

// checkAgreement checks that all members are started voters and have the same keys.
func checkAgreement(t *testing.T, pods []*pod) {
	t.Helper()
	putKey(t, etcdClient(t, pods...), "k", "v")
	list, err := pods[0].etcd().MemberList(t.Context())
	must(t, err)
	if len(list.Members) != len(pods) {
		t.Fatalf("members: %v", list.Members)
	}
	for _, m := range list.Members {
		if m.Name == "" || m.IsLearner || len(m.ClientURLs) != 1 {
			t.Errorf("member %v", m)
		}
	}
	requireSameKeysAt(t, pods, 2)
	for _, p := range pods {
		if got := p.report().Etcd.Revision; got != 2 {
			t.Errorf("after one write %s is at revision %d", p.config.Name, got)
		}
	}
}

// checkRestartWithoutOperator stops all members and checks that they start again with the same IDs, without any request.
func checkRestartWithoutOperator(t *testing.T, pods []*pod) {
	t.Helper()
	ids := map[etcd.MemberName]etcd.MemberID{}
	for _, p := range pods {
		ids[p.config.Name] = p.report().Etcd.MemberID
	}
	must(t, stopPods(pods...))
	startReady(pods...)
	for _, p := range pods {
		if got := p.report(); got.Etcd.MemberID != ids[p.config.Name] || got.State != memberapi.StateRunning {
			t.Errorf("after a restart: %+v", got)
		}
	}
}

func TestBootstrapOfOne(t *testing.T) {
	t.Parallel()
	p := newCluster(t, 1)[0]
	startTime := time.Now()
	formCluster(t, []*pod{p})
	t.Logf("authorization to ready: %v", time.Since(startTime))
}

// TestAuthorization verifies that repeating an authorization has no effect, and that a different one is rejected.
func TestAuthorization(t *testing.T) {
	t.Parallel()
	pods := newCluster(t, 3)
	p := pods[0]
	volumeID := p.report().Volume.ID
	send := func(req memberapi.AuthorizeRequest) error {
		_, err := p.control().Authorize(t.Context(), req)
		return err
	}
	valid := memberapi.AuthorizeRequest{VolumeID: volumeID, Token: "one", Members: peersOf(pods)}
	reordered := memberapi.AuthorizeRequest{VolumeID: volumeID, Token: "one", Members: []memberapi.Peer{valid.Members[2], valid.Members[0], valid.Members[1]}}

	requireRefusal(t, send(memberapi.AuthorizeRequest{VolumeID: "another", Token: "one", Members: valid.Members}), "This volume is "+volumeID)
	requireRefusal(t, send(memberapi.AuthorizeRequest{VolumeID: volumeID, Members: valid.Members}), "no token")
	requireRefusal(t, send(memberapi.AuthorizeRequest{VolumeID: volumeID, Token: "one", Members: valid.Members[1:]}), "do not include")
	requireRefusal(t, send(memberapi.AuthorizeRequest{VolumeID: volumeID, Token: "one",
		Members: []memberapi.Peer{{Name: p.config.Name, PeerURL: "http://elsewhere:2380"}}}), "another peer URL")
	p.requireUntouched()
	must(t, send(valid))
	must(t, send(valid))
	must(t, send(reordered))
	requireRefusal(t, send(memberapi.AuthorizeRequest{VolumeID: volumeID, Token: "two", Members: valid.Members}), "another token")
	requireRefusal(t, send(memberapi.AuthorizeRequest{VolumeID: volumeID, Token: "one", Members: valid.Members[:1]}), "other members")
	bootstrap(t, pods, "one")
	_, err := p.control().Formed(t.Context(), memberapi.FormedRequest{VolumeID: volumeID, ClusterID: 1})
	requireRefusal(t, err, "not for 1")
	for range 2 {
		must(t, p.markFormed())
	}
	requireRefusal(t, send(valid), "formed cluster")
}

func requireRefusal(t *testing.T, err error, wantMessage string) {
	t.Helper()
	if refusal, ok := errors.AsType[*memberapi.Refusal](err); !ok || !strings.Contains(refusal.Message, wantMessage) {
		t.Errorf("got %v, want a refusal that says %q", err, wantMessage)
	}
}

// isRefusal reports whether err is a refusal with the given reason.
func isRefusal(err error, reason memberapi.Reason) bool {
	refusal, ok := errors.AsType[*memberapi.Refusal](err)
	return ok && refusal.Reason == reason
}

// TestInterruptedBootstrapIsAuthorizedAgain verifies that the leftovers of a kill during etcd's first start count as
// empty, and that the same authorization starts the member.
func TestInterruptedBootstrapIsAuthorizedAgain(t *testing.T) {
	t.Parallel()
	p := newPod(t, newClusterCAs(t), "demo-0")
	authorization, err := volume.DeriveIdentity("demo-0", "token", []memberapi.Peer{p.peer()})
	must(t, err)
	authorization.Timeline = timeline.Origin{}.Begin(authorization.ClusterID, 0)
	must(t, volume.Record{ID: testVolumeID, Owner: volume.HostOf(p.config.PeerURL), Authorization: &authorization}.Write(p.layout()))
	writeMetadataOnlyWAL(t, p.layout(), authorization)
	p.start()
	if r := p.report(); r.State != memberapi.StateWaiting || r.Volume.Contents != memberapi.ContentsNotBootstrapped || r.Volume.Authorization == nil {
		t.Fatalf("got %+v", r)
	}
	requireRefusal(t, p.markFormed(), "no data yet")
	requireRefusal(t, p.authorize("other", p), "another token")
	bootstrap(t, []*pod{p}, "token")
	confirmFormed(t, []*pod{p})
}

// TestDiscard verifies that a bootstrap without a quorum can be discarded and repeated with another token.
func TestDiscard(t *testing.T) {
	t.Parallel()
	pods := newCluster(t, 3)
	p := pods[0]
	volumeID := p.report().Volume.ID
	must(t, p.discard("nothing to discard")) // idempotent: a reply may have been lost
	must(t, p.authorize("one", pods...))
	waitFor(t, "etcd", func() bool { return p.report().Etcd != nil })
	requireRefusal(t, p.discard("two"), "another token")
	must(t, p.discard("one"))
	must(t, p.discard("one"))
	if r := p.report(); r.State != memberapi.StateWaiting || r.Volume.Contents != memberapi.ContentsEmpty ||
		r.Volume.Authorization != nil || r.Volume.ID != volumeID || r.Etcd != nil {
		t.Fatalf("after discard: %+v", r)
	}
	bootstrap(t, pods, "two")
	putKey(t, etcdClient(t, pods...), "k", "v")
	waitFor(t, "the write", func() bool { return p.report().Etcd.Revision > 1 })
	requireRefusal(t, p.discard("two"), "Keys were written")
	must(t, p.markFormed())
	requireRefusal(t, p.discard("two"), "formed cluster")
}

// TestEmptiedDuringBootstrap verifies that a member that loses its data before the cluster is formed reports the loss,
// because it may have voted. Its volume counts as empty only after the bootstrap is discarded.
func TestEmptiedDuringBootstrap(t *testing.T) {
	t.Parallel()
	pods := newCluster(t, 3)
	p := pods[0]
	must(t, p.authorize("one", pods...))
	waitFor(t, "etcd", func() bool { return p.report().Etcd != nil })
	must(t, p.stop())
	must(t, os.RemoveAll(p.layout().EtcdDir()))
	p.startTwice()
	r := p.report()
	if r.State != memberapi.StateRefused || r.Reason != memberapi.ReasonDataLost || !r.Confirmed {
		t.Fatalf("got %+v", r)
	}
	requireRefusal(t, p.authorize("one", pods...), "cannot continue this bootstrap")
	must(t, p.discard("one"))
	bootstrap(t, pods, "two")
}

// TestAuthorizationThatCannotBeRecordedStartsNothing verifies that etcd starts only after the authorization is
// durable. Otherwise a crash would leave an empty volume that another bootstrap could authorize.
func TestAuthorizationThatCannotBeRecordedStartsNothing(t *testing.T) {
	t.Parallel()
	p := newCluster(t, 1)[0]
	withUnwritableRecord(t, p, func() {
		requireRefusal(t, p.authorize("token", p), "cannot be recorded")
		p.requireUntouched()
	})
	bootstrap(t, []*pod{p}, "token")
}

// withUnwritableRecord runs f while volume.json cannot be written. A directory blocks the temporary file, which works
// even for root.
func withUnwritableRecord(t *testing.T, p *pod, f func()) {
	t.Helper()
	obstacle := p.layout().RecordFile() + ".tmp"
	must(t, os.Mkdir(obstacle, 0o700))
	f()
	must(t, os.Remove(obstacle))
}
