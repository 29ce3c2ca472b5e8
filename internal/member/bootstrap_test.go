package member

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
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
	began := time.Now()
	bootstrap(t, pods, "token")
	t.Logf("authorization to all running: %v", time.Since(began))
	for _, p := range pods {
		r := p.report()
		if got, want := r.Etcd.ClusterID, r.Volume.Authorization.ClusterID; got != want {
			t.Errorf("etcd says cluster %s, the authorization %s", got, want)
		}
		if got, want := r.Etcd.MemberID, r.Volume.Authorization.MemberID; got != want {
			t.Errorf("etcd says member %s, the authorization %s", got, want)
		}
		if p.ready() {
			t.Errorf("%s is ready before the cluster is confirmed as formed", p.config.Name)
		}
	}
	confirm(t, pods)
	checkAgreement(t, pods)
	restartsByItself(t, pods)
}

// checkAgreement holds the members to one view of the cluster.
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
	sameKeysAt(t, pods, 2)
	for _, p := range pods {
		if got := p.report().Etcd.Revision; got != 2 {
			t.Errorf("after one write %s is at revision %d", p.config.Name, got)
		}
	}
}

// restartsByItself stops all members and starts them again, with no operator.
func restartsByItself(t *testing.T, pods []*pod) {
	t.Helper()
	ids := map[etcd.MemberName]etcd.MemberID{}
	for _, p := range pods {
		ids[p.config.Name] = p.report().Etcd.MemberID
	}
	must(t, stop(pods...))
	startReady(pods...)
	for _, p := range pods {
		if got := p.report(); got.Etcd.MemberID != ids[p.config.Name] || got.State != memberapi.StateRunning {
			t.Errorf("after a restart: %+v", got)
		}
	}
}

func TestBootstrapOfOne(t *testing.T) {
	t.Parallel()
	p := newCluster(t, 1, plain)[0]
	began := time.Now()
	form(t, []*pod{p})
	t.Logf("authorization to ready: %v", time.Since(began))
}

// A second authorization that is the same changes nothing; any other is refused.
func TestAuthorization(t *testing.T) {
	t.Parallel()
	pods := newCluster(t, 3, plain)
	p := pods[0]
	volume := p.report().Volume.ID
	send := func(req memberapi.AuthorizeRequest) error {
		_, err := p.control().Authorize(t.Context(), req)
		return err
	}
	good := memberapi.AuthorizeRequest{VolumeID: volume, Token: "one", Members: peersOf(pods)}
	turned := memberapi.AuthorizeRequest{VolumeID: volume, Token: "one", Members: []memberapi.Peer{good.Members[2], good.Members[0], good.Members[1]}}

	refusedWith(t, send(memberapi.AuthorizeRequest{VolumeID: "another", Token: "one", Members: good.Members}), "This volume is "+volume)
	refusedWith(t, send(memberapi.AuthorizeRequest{VolumeID: volume, Members: good.Members}), "no token")
	refusedWith(t, send(memberapi.AuthorizeRequest{VolumeID: volume, Token: "one", Members: good.Members[1:]}), "do not include")
	refusedWith(t, send(memberapi.AuthorizeRequest{VolumeID: volume, Token: "one",
		Members: []memberapi.Peer{{Name: p.config.Name, PeerURL: "http://elsewhere:2380"}}}), "another peer URL")
	p.wantUntouched()
	must(t, send(good))
	must(t, send(good))
	must(t, send(turned))
	refusedWith(t, send(memberapi.AuthorizeRequest{VolumeID: volume, Token: "two", Members: good.Members}), "another token")
	refusedWith(t, send(memberapi.AuthorizeRequest{VolumeID: volume, Token: "one", Members: good.Members[:1]}), "other members")
	bootstrap(t, pods, "one")
	_, err := p.control().Formed(t.Context(), memberapi.FormedRequest{VolumeID: volume, ClusterID: 1})
	refusedWith(t, err, "not for 1")
	for range 2 {
		must(t, p.formed())
	}
	refusedWith(t, send(good), "formed cluster")
}

func refusedWith(t *testing.T, err error, says string) {
	t.Helper()
	if refused, ok := errors.AsType[*memberapi.Refusal](err); !ok || !strings.Contains(refused.Message, says) {
		t.Errorf("got %v, want a refusal that says %q", err, says)
	}
}

// refusedFor reports whether an error is a refusal for that reason.
func refusedFor(err error, reason memberapi.Reason) bool {
	refused, ok := errors.AsType[*memberapi.Refusal](err)
	return ok && refused.Reason == reason
}

// What a kill within etcd's own first start would leave counts as empty, until
// the same authorization makes it a member.
func TestInterruptedBootstrapIsAuthorizedAgain(t *testing.T) {
	t.Parallel()
	p := newPod(t, newAuthorities(t), "demo-0", plain)
	authorization, err := volume.Identity("demo-0", "token", []memberapi.Peer{p.peer()})
	must(t, err)
	must(t, volume.Record{ID: "3b0f1d8e-5f0e-4d53-8d5c-0e5a3f8a7c11", Authorized: &authorization}.Write(p.layout()))
	metadataOnly(t, p.layout(), authorization)
	p.start()
	if r := p.report(); r.State != memberapi.StateWaiting || r.Volume.Contents != memberapi.ContentsNotBootstrapped || r.Volume.Authorization == nil {
		t.Fatalf("got %+v", r)
	}
	refusedWith(t, p.formed(), "no data yet")
	refusedWith(t, p.authorize("other", p), "another token")
	bootstrap(t, []*pod{p}, "token")
	confirm(t, []*pod{p})
}

// A bootstrap without a quorum is discarded and begun anew under another token.
func TestDiscard(t *testing.T) {
	t.Parallel()
	pods := newCluster(t, 3, plain)
	p := pods[0]
	volume := p.report().Volume.ID
	must(t, p.discard("nothing to discard")) // idempotent: a reply may have been lost
	must(t, p.authorize("one", pods...))
	waitFor(t, "etcd", func() bool { return p.report().Etcd != nil })
	refusedWith(t, p.discard("two"), "another token")
	must(t, p.discard("one"))
	must(t, p.discard("one"))
	if r := p.report(); r.State != memberapi.StateWaiting || r.Volume.Contents != memberapi.ContentsEmpty ||
		r.Volume.Authorization != nil || r.Volume.ID != volume || r.Etcd != nil {
		t.Fatalf("after discard: %+v", r)
	}
	bootstrap(t, pods, "two")
	putKey(t, etcdClient(t, pods...), "k", "v")
	waitFor(t, "the write", func() bool { return p.report().Etcd.Revision > 1 })
	refusedWith(t, p.discard("two"), "Keys were written")
	must(t, p.formed())
	refusedWith(t, p.discard("two"), "formed cluster")
}

// A volume that was bootstrapped and then emptied, before its cluster was formed, may
// have voted: it says so, and only a discarded bootstrap makes it empty again.
func TestEmptiedDuringBootstrap(t *testing.T) {
	t.Parallel()
	pods := newCluster(t, 3, plain)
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
	refusedWith(t, p.authorize("one", pods...), "cannot continue this bootstrap")
	must(t, p.discard("one"))
	bootstrap(t, pods, "two")
}

// An authorization that is not durable must start nothing: after a crash the
// volume would be empty again and could be authorized to another bootstrap.
func TestAuthorizationThatCannotBeRecordedStartsNothing(t *testing.T) {
	t.Parallel()
	p := newCluster(t, 1)[0]
	obstruct(t, p, func() {
		refusedWith(t, p.authorize("token", p), "cannot be recorded")
		p.wantUntouched()
	})
	bootstrap(t, []*pod{p}, "token")
}

// obstruct runs f while volume.json cannot be written, whoever runs the test:
// there is a directory in its place.
func obstruct(t *testing.T, p *pod, f func()) {
	t.Helper()
	obstacle := p.layout().RecordFile() + ".tmp"
	must(t, os.Mkdir(obstacle, 0o700))
	f()
	must(t, os.Remove(obstacle))
}
