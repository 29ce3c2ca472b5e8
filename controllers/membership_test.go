//go:build envtest

package controllers

import (
	"errors"
	"slices"
	"testing"
	"time"

	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient/fake"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// A learner is added for the very empty volume that waits, one at a time.
func TestAddLearner(t *testing.T) {
	t.Parallel()
	f := growing(t)
	add := func(n int) action.AddLearner {
		return action.AddLearner{Name: f.name(n), PeerURL: f.peerURL(n), VolumeID: "new-" + string(f.name(n))}
	}
	other := add(3)
	other.PeerURL = f.peerURL(4)
	f.refuses(other, "the peer URL of demo-3")
	f.refuses(action.AddLearner{Name: "demo-2", PeerURL: f.peerURL(2), VolumeID: "x"}, "already shows a2")
	for name, change := range map[string]func(*memberapi.Report){
		"another":    func(r *memberapi.Report) { r.Volume.ID = "another" },
		"data":       func(r *memberapi.Report) { r.Volume.Contents = memberapi.ContentsData },
		"authorized": func(r *memberapi.Report) { r.Volume.Authorization = &memberapi.Authorization{} },
		"starting":   func(r *memberapi.Report) { r.State = memberapi.StateStarting },
	} {
		f.agents[3].set(change)
		t.Log(name)
		f.refuses(add(3), "is not the empty one that was seen")
		f.agents[3].set(func(r *memberapi.Report) { *r = waiting("demo-3", "new-demo-3") })
	}
	f.succeeds(add(3))
	f.refuses(add(3), "already shows")
	f.refuses(add(4), "still shows the learner")
}

// An ID is handed to the member that it was added for, before it ever started.
func TestJoin(t *testing.T) {
	t.Parallel()
	f := growing(t)
	f.refuses(joinOf(f, 3, 0xdead, "new-demo-3"), "does not show dead")
	id := f.addLearner(3)
	f.refuses(joinOf(f, 4, id, "new-demo-4"), "not as demo-4")
	f.refuses(joinOf(f, 3, id, "another"), "is not the one that was seen")
	f.agents[3].set(func(r *memberapi.Report) { r.Volume.Contents = memberapi.ContentsData })
	f.refuses(joinOf(f, 3, id, "new-demo-3"), "is not empty any more")
	f.agents[3].set(func(r *memberapi.Report) { r.Volume.Contents = memberapi.ContentsEmpty })
	f.agents[2].set(func(r *memberapi.Report) { *r = waiting("demo-2", "emptied") })
	f.refuses(joinOf(f, 2, 0xa2, "emptied"), "as a voter or as started")
	f.succeeds(joinOf(f, 3, id, "new-demo-3"))
	f.succeeds(joinOf(f, 3, id, "new-demo-3")) // the reply may have been lost
	f.etcd.Start(id, "demo-3", "https://demo-3")
	f.refuses(joinOf(f, 3, id, "new-demo-3"), "as a voter or as started")
}

func TestPromoteAndMoveLeader(t *testing.T) {
	t.Parallel()
	f := growing(t)
	id := f.addLearner(3)
	move := action.MoveLeader{From: "demo-0", FromID: 0xa0, To: "demo-3", ToID: id}
	f.refuses(move, "no voter that has started")
	f.refuses(action.Promote{Name: "demo-4", ID: id}, "not as demo-4")
	if err := f.do(action.Promote{Name: "demo-3", ID: id}); err == nil || f.etcd.Members().Learners() == nil {
		t.Errorf("a learner that never started was promoted: %v", err)
	}
	f.etcd.Start(id, "demo-3", "https://demo-3")
	f.etcd.CatchUp(id)
	f.succeeds(action.Promote{Name: "demo-3", ID: id})
	if len(f.etcd.Members().Voters()) != 4 {
		t.Errorf("the members are %+v", f.etcd.Members())
	}
	f.succeeds(action.Promote{Name: "demo-3", ID: id}) // it is one already
	f.succeeds(move)
	if f.etcd.Leader() != id {
		t.Errorf("%s leads", f.etcd.Leader())
	}
	if err := f.do(move); err == nil { // the leader is another one by now
		t.Error("leadership moved from a follower")
	}
}

// An entry is committed by the recorded cluster alone.
func TestWriteNoOp(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	f.succeeds(action.WriteNoOp{Name: "demo-1"})
	if calls := f.etcd.Calls(); !slices.Contains(calls, "WriteNoOp") {
		t.Errorf("etcd was asked for %v", calls)
	}
	f.etcd = fake.New(clusterID+1, f.etcd.Members()...)
	f.refuses(action.WriteNoOp{Name: "demo-1"}, "and the recorded one is")
}

// The leader is not removed, nor the last voter, nor somebody else under the name.
func TestRemoveMember(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	f.refuses(action.RemoveMember{Name: "demo-1", ID: 0xa2}, "not as demo-1")
	f.refuses(action.RemoveMember{Name: "demo-0", ID: 0xa0}, "leadership moves first")
	f.succeeds(action.RemoveMember{Name: "demo-2", ID: 0xa2})
	f.refuses(action.RemoveMember{Name: "demo-2", ID: 0xa2}, "does not show a2")
	f.succeeds(action.RemoveMember{Name: "demo-1", ID: 0xa1})
	f.agents[0].set(func(r *memberapi.Report) { r.Etcd.Leader = 0 })
	f.refuses(action.RemoveMember{Name: "demo-0", ID: 0xa0}, "is the last voter")
}

// The budget counts the pod of a removed member while that is ready. A drain must not use that.
func TestRemovalHoldsEvictions(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	budget := func() *policyv1.PodDisruptionBudget {
		return getAs[policyv1.PodDisruptionBudget](t, client.ObjectKeyFromObject(f.c))
	}
	mustStay := func(when string, want int) {
		t.Helper()
		if got := budget().Spec.MinAvailable.IntValue(); got != want {
			t.Errorf("%s, %d pods must stay, want %d", when, got, want)
		}
	}
	evicting := func(pods map[string]metav1.Time) {
		b := budget()
		b.Status.DisruptedPods = pods
		updateStatus(t, b)
	}
	repair := action.Apply{Objects: []string{"PodDisruptionBudget/demo"}}
	removal := action.RemoveMember{Name: "demo-2", ID: 0xa2}

	evicting(map[string]metav1.Time{"demo-1": metav1.Now()})
	f.refuses(removal, `pod "demo-1" is being evicted`)
	f.succeeds(repair)
	mustStay("without the removal", 2)

	evicting(nil)
	f.succeeds(removal)
	mustStay("with the removal", 3)
	_, sight := f.look()
	if i := slices.IndexFunc(sight.Observation.Objects, func(o state.Object) bool { return o.State != state.ObjectCurrent }); i >= 0 {
		t.Errorf("while the removed member is ready, %+v is to be repaired", sight.Observation.Objects[i])
	}

	pod := f.pod(2)
	pod.Status.Conditions = nil
	updateStatus(t, pod)
	f.succeeds(repair)
	mustStay("afterwards", 2)
}

// A common policy refuses a budget that allows no eviction. A member must still be replaceable.
func TestRemovalWhereTheBudgetMayNotRise(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	removal := action.RemoveMember{Name: "demo-2", ID: 0xa2}
	answer := func(failure error) {
		f.before = func(verb string, _ runtime.Object) error {
			if verb == "apply" {
				return failure
			}
			return nil
		}
	}
	answer(apierrors.NewServiceUnavailable("try again"))
	f.refuses(removal, "raise the PodDisruptionBudget")

	answer(apierrors.NewForbidden(policyv1.Resource("poddisruptionbudgets"), "demo", errors.New("it must allow one eviction")))
	f.succeeds(removal)
}

// An eviction comes between the operator's last look and the removal.
func TestRemovalAfterAnEviction(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	c, sight := f.look()
	remove(t, f.pod(1))
	f.refusesOn(c, sight, action.RemoveMember{Name: "demo-2", ID: 0xa2}, `pod "demo-1" is being evicted or deleted`)
}

// An alarm ends when its member is gone, not before.
func TestDisarm(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	f.etcd.SetCorrupt(0xa2)
	f.refuses(action.DisarmCorrupt{ID: 0xa2}, "still shows a2")
	f.removeMember(0xa2)
	f.succeeds(action.DisarmCorrupt{ID: 0xa2})
	if f.etcd.Corrupt(0xa2) {
		t.Error("the alarm is still raised")
	}
}

// Clients are sent elsewhere, since when is noted once, and back again.
func TestWithdrawAndWelcome(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	at := time.Date(2026, 1, 2, 3, 4, 5, 678900000, time.UTC)
	f.Actor.Now = func() time.Time { return at }
	names := []etcd.MemberName{"demo-1", "demo-2", "demo-7"}
	f.succeeds(action.LeaveService{Members: names})
	at = at.Add(time.Hour)
	f.succeeds(action.LeaveService{Members: names})
	for n := 1; n < 3; n++ {
		pod := f.pod(n)
		if pod.Labels[v1alpha1.LabelServing] != "false" || pod.Annotations[v1alpha1.AnnotationWithdrawn] != "2026-01-02T03:04:05.6789Z" {
			t.Errorf("%s has %v and %v", pod.Name, pod.Labels, pod.Annotations)
		}
	}
	f.succeeds(action.JoinService{Members: names})
	pod := f.pod(2)
	if _, noted := pod.Annotations[v1alpha1.AnnotationWithdrawn]; noted || pod.Labels[v1alpha1.LabelServing] != "true" {
		t.Errorf("%s has %v and %v", pod.Name, pod.Labels, pod.Annotations)
	}
	if f.pod(0).Labels[v1alpha1.LabelServing] != "true" {
		t.Error("demo-0 was withdrawn too")
	}
}
