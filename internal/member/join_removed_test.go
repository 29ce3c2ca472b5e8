package member

import (
	"net/http"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// learner adds a learner, that does not run yet, to a formed cluster of one.
func learner(t *testing.T, change ...func(*server.Config)) (voter, p *pod, req memberapi.JoinRequest) {
	t.Helper()
	pods := formedCluster(t, 1, change...)
	p = newMember(t, pods, change...)
	return pods[0], p, addLearner(t, pods, p)
}

func remove(t *testing.T, voter *pod, req memberapi.JoinRequest) {
	t.Helper()
	_, err := voter.etcd().MemberRemove(t.Context(), uint64(req.MemberID))
	must(t, err)
}

func TestLearnerRemoved(t *testing.T) {
	t.Parallel()
	type course func(t *testing.T, voter, p *pod, req memberapi.JoinRequest)
	for name, run := range map[string]course{
		"while it runs": func(t *testing.T, voter, p *pod, req memberapi.JoinRequest) {
			p.joinAndRun(req)
			remove(t, voter, req)
		},
		"while it is down": func(t *testing.T, voter, p *pod, req memberapi.JoinRequest) {
			p.joinAndRun(req)
			must(t, p.stop())
			remove(t, voter, req)
			p.start()
		},
		"before it started": func(t *testing.T, voter, p *pod, req memberapi.JoinRequest) {
			remove(t, voter, req)
			must(t, p.join(req))
		},
		"before it heard of anybody": func(t *testing.T, voter, p *pod, req memberapi.JoinRequest) {
			must(t, voter.stop())
			must(t, p.join(req))
			waitFor(t, "etcd", func() bool { return p.report().Etcd != nil })
			must(t, p.stop())
			startReady(voter)
			remove(t, voter, req)
			p.start()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			voter, p, req := learner(t)
			p.start()
			run(t, voter, p, req)
			checkRemoved(t, p)
			refusedWith(t, p.join(req), "removed")
		})
	}
}

// The operator's word ends a member at once, though its cluster counts it: who
// is told otherwise would serve on. Nobody but that very member heeds it.
func TestLeave(t *testing.T) {
	t.Parallel()
	_, p, req := learner(t)
	p.start()
	leave := memberapi.LeaveRequest{ClusterID: req.ClusterID, MemberID: req.MemberID}
	_, err := p.control().Leave(t.Context(), leave)
	refusedWith(t, err, "never authorized")
	p.joinAndRun(req)
	_, err = p.control().Leave(t.Context(), memberapi.LeaveRequest{ClusterID: req.ClusterID, MemberID: req.MemberID + 1})
	refusedWith(t, err, "This is member")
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

// Only a member that has applied the removal says so; whatever else a peer
// answers, or that it does not answer, proves nothing.
func TestOnlyAnAppliedRemovalIsBelieved(t *testing.T) {
	t.Parallel()
	voter, p, req := learner(t, plain)
	authorization := p.record(req, false)
	client := &http.Client{Timeout: 5 * time.Second}
	defer client.CloseIdleConnections()
	ask := func(want bool, who string, change func(*memberapi.Authorization)) {
		t.Helper()
		a := authorization
		change(&a)
		if gone, err := server.SaysGone(client, voter.config.PeerURL, a); err != nil || gone != want {
			t.Errorf("%s: got %t, %v", who, gone, err)
		}
	}
	asIs := func(*memberapi.Authorization) {}
	ask(false, "a member", asIs)
	ask(false, "one never heard of", func(a *memberapi.Authorization) { a.MemberID++ })
	remove(t, voter, req)
	ask(true, "a removed member", asIs)
	ask(false, "its namesake in another cluster", func(a *memberapi.Authorization) { a.ClusterID++ })
	must(t, voter.stop())
	if gone, err := server.SaysGone(client, voter.config.PeerURL, authorization); err == nil || gone {
		t.Errorf("a peer that is down: got %t, %v", gone, err)
	}
}
