package member

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// newClusterWithLearner bootstraps a single-member cluster and adds a learner whose pod is not started yet.
func newClusterWithLearner(t *testing.T, change ...func(*server.Config)) (voter, p *pod, req memberapi.JoinRequest) {
	t.Helper()
	pods := newFormedCluster(t, 1, change...)
	p = newMember(t, pods, change...)
	return pods[0], p, addLearner(t, pods, p)
}

func removeLearner(t *testing.T, voter *pod, req memberapi.JoinRequest) {
	t.Helper()
	_, err := voter.etcd().MemberRemove(t.Context(), uint64(req.MemberID))
	must(t, err)
}

func TestLearnerRemoved(t *testing.T) {
	t.Parallel()
	type scenario func(t *testing.T, voter, p *pod, req memberapi.JoinRequest)
	for name, run := range map[string]scenario{
		"while it runs": func(t *testing.T, voter, p *pod, req memberapi.JoinRequest) {
			p.joinAndRun(req)
			removeLearner(t, voter, req)
		},
		"while it is down": func(t *testing.T, voter, p *pod, req memberapi.JoinRequest) {
			p.joinAndRun(req)
			must(t, p.stop())
			removeLearner(t, voter, req)
			p.start()
		},
		"before it started": func(t *testing.T, voter, p *pod, req memberapi.JoinRequest) {
			removeLearner(t, voter, req)
			must(t, p.join(req))
		},
		"before it knew any peer": func(t *testing.T, voter, p *pod, req memberapi.JoinRequest) {
			must(t, voter.stop())
			must(t, p.join(req))
			waitFor(t, "etcd", func() bool { return p.report().Etcd != nil })
			must(t, p.stop())
			startReady(voter)
			removeLearner(t, voter, req)
			p.start()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			voter, p, req := newClusterWithLearner(t)
			p.start()
			run(t, voter, p, req)
			checkRemoved(t, p)
			requireRefusal(t, p.join(req), "removed")
		})
	}
}

// TestLeave verifies that a LeaveRequest stops the member immediately, even if its cluster still lists it, and that a
// request for another member is rejected.
func TestLeave(t *testing.T) {
	t.Parallel()
	_, p, req := newClusterWithLearner(t)
	p.start()
	leave := memberapi.LeaveRequest{ClusterID: req.ClusterID, MemberID: req.MemberID}
	_, err := p.control().Leave(t.Context(), leave)
	requireRefusal(t, err, "never authorized")
	p.joinAndRun(req)
	_, err = p.control().Leave(t.Context(), memberapi.LeaveRequest{ClusterID: req.ClusterID, MemberID: req.MemberID + 1})
	requireRefusal(t, err, "This is member")
	if r := p.report(); r.State != memberapi.StateRunning {
		t.Fatalf("another member's removal ended it: %+v", r)
	}
	for range 2 { // idempotent
		r, err := p.control().Leave(t.Context(), leave)
		must(t, err)
		if r.State != memberapi.StateRemoved {
			t.Errorf("it answers %+v", r)
		}
	}
	checkRemoved(t, p)
	must(t, p.stop())
	p.start()
	checkRemoved(t, p)
}

// TestOnlyAnAppliedRemovalIsBelieved verifies that a member counts as removed only if a peer has applied the removal.
// Any other response, or none, is no evidence.
func TestOnlyAnAppliedRemovalIsBelieved(t *testing.T) {
	t.Parallel()
	voter, p, req := newClusterWithLearner(t)
	authorization := p.writeJoinRecord(req, false)
	client := &http.Client{Timeout: time.Minute, Transport: &http.Transport{TLSClientConfig: p.cas.peer.clientTLS("peer")}}
	defer client.CloseIdleConnections()
	check := func(want bool, name string, change func(*memberapi.Authorization)) {
		t.Helper()
		a := authorization
		change(&a)

		// A question has one second, also for its TLS handshake. The agent repeats it too.
		var removed bool
		var err error
		waitFor(t, "an answer about "+name, func() bool {
			removed, err = server.PeerReportsRemoved(client, voter.config.PeerURL, a)
			return !errors.Is(err, context.DeadlineExceeded)
		})
		if err != nil || removed != want {
			t.Errorf("%s: got %t, %v", name, removed, err)
		}
	}
	noChange := func(*memberapi.Authorization) {}
	check(false, "a member", noChange)
	check(false, "an unknown member", func(a *memberapi.Authorization) { a.MemberID++ })
	removeLearner(t, voter, req)
	check(true, "a removed member", noChange)
	check(false, "the same ID in another cluster", func(a *memberapi.Authorization) { a.ClusterID++ })
	must(t, voter.stop())
	if removed, err := server.PeerReportsRemoved(client, voter.config.PeerURL, authorization); err == nil || removed {
		t.Errorf("a peer that is down: got %t, %v", removed, err)
	}
}
