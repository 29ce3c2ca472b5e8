package member

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// newIdentifiedCluster returns three members whose volumes have recorded their identity.
func newIdentifiedCluster(t *testing.T, config server.ColdStartConfig) []*pod {
	t.Helper()
	pods := newFormedCluster(t, 3, withColdStart(config))
	for _, p := range pods {
		p.changeProvenance(func(provenance *memberapi.Provenance) { provenance.Identity.Name = "pv-" + string(p.config.Name) })
	}
	return pods
}

// awaitPendingStart returns the ID of the start.
func (p *pod) awaitPendingStart() (id string) {
	p.t.Helper()
	waitFor(p.t, "the pending start of "+string(p.config.Name), func() bool {
		id = p.report().PendingStart
		return id != ""
	})
	return id
}

func (p *pod) allowStart(id string) {
	p.t.Helper()
	_, err := p.control().AllowStart(p.t.Context(), memberapi.AllowStartRequest{StartID: id})
	must(p.t, err)
}

// TestCopyDoesNotVote verifies that a member which may have forgotten a write does not elect the member that lacks it.
func TestCopyDoesNotVote(t *testing.T) {
	t.Parallel()
	pods := newIdentifiedCluster(t, server.ColdStartConfig{StartDelay: never, OrdinaryWait: time.Nanosecond})
	complete, copied, lagging := pods[0], pods[1], pods[2]
	must(t, lagging.stop())
	revision := putKey(t, complete.etcd(), "k", "v")
	must(t, stopPods(complete, copied))

	copied.start()
	lagging.start()
	lagging.allowStart(lagging.awaitPendingStart())
	waitFor(t, "etcd of the lagging member", func() bool { return lagging.report().Etcd != nil })
	copied.awaitPendingStart()
	if r := copied.report(); r.Etcd != nil || len(r.LocalMembers) != len(pods) || r.Database == nil {
		t.Fatalf("before the operator's check, the member reports %+v", r)
	}

	copied.recordFinding(&memberapi.Finding{Kind: memberapi.FindingCopied, Alone: true})
	if r := copied.report(); r.State != memberapi.StateHeld || r.PendingStart != "" || len(r.LocalMembers) != len(pods) {
		t.Fatalf("after the finding, the member reports %+v", r)
	}

	complete.start()
	complete.allowStart(complete.awaitPendingStart())
	awaitReady(complete, lagging)
	got, err := lagging.etcd().Get(t.Context(), "k")
	if err != nil || got.Count != 1 || got.Header.Revision != revision {
		t.Errorf("the write of revision %d is read as %+v, %v", revision, got, err)
	}
}

// TestAllowStartNamesOneStart verifies that a delayed request does not start etcd in a later pod, which may have another volume.
func TestAllowStartNamesOneStart(t *testing.T) {
	t.Parallel()
	pods := newIdentifiedCluster(t, server.ColdStartConfig{StartDelay: never})
	must(t, stopPods(pods...))
	p := pods[0]
	p.start()
	earlier := p.awaitPendingStart()
	must(t, p.stop())

	p.start()
	current := p.awaitPendingStart()
	p.allowStart(earlier)
	p.allowStart("")
	if r := p.report(); r.PendingStart != current {
		t.Errorf("after requests for other starts, the member reports %+v", r)
	}
}

// TestStartBesideQuorumNeedsNoOperator verifies that a member does not wait if the others have all writes.
func TestStartBesideQuorumNeedsNoOperator(t *testing.T) {
	t.Parallel()
	for _, p := range newIdentifiedCluster(t, server.ColdStartConfig{StartDelay: never, OrdinaryWait: never}) {
		p.restart()
	}
}

// TestPendingStartEnds verifies that all members restart without the operator.
func TestPendingStartEnds(t *testing.T) {
	t.Parallel()
	const delay = 2 * time.Second
	pods := newIdentifiedCluster(t, server.ColdStartConfig{StartDelay: delay, OrdinaryWait: time.Nanosecond})
	must(t, stopPods(pods...))

	startTime := time.Now()
	startReady(pods...)
	if took := time.Since(startTime); took < delay {
		t.Errorf("the members serve after %s, without their wait", took)
	}
}

// TestOutdatedMemberListIsNoQuorum verifies that peers do not confirm a quorum of other voters than their own.
func TestOutdatedMemberListIsNoQuorum(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3)
	s := pods[0].member.View().Server
	hasQuorum := func(members etcd.Members, rounds int) bool {
		isWanted := func() bool { rounds--; return rounds > 0 }
		return server.AwaitCurrentQuorum(t.Context(), pods[0].member.Peers(), members, isWanted)
	}

	if !hasQuorum(s.Members(), 200) {
		t.Fatal("the peers do not confirm their own member list")
	}
	peers := slices.DeleteFunc(s.Members(), func(m etcd.Member) bool { return m.ID == s.ID() })
	if hasQuorum(peers, 4) {
		t.Error("the peers confirm a list of two voters")
	}
}
