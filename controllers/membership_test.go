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
	"github.com/quorate/quorate/test/simcluster"
	"github.com/quorate/quorate/test/tier"
)

// TestAddLearner verifies that learners are added one at a time, and only for the observed empty volume.
func TestAddLearner(t *testing.T) {
	tier.Declare(t, 8*tier.Seconds, tier.MainPath)
	t.Parallel()
	f := newScaleUpFixture(t)
	addAction := func(n int) action.AddLearner {
		return action.AddLearner{Name: f.memberName(n), PeerURL: f.peerURL(n), VolumeID: "new-" + string(f.memberName(n))}
	}
	withWrongURL := addAction(3)
	withWrongURL.PeerURL = f.peerURL(4)
	f.wantRejected(withWrongURL, "the peer URL of demo-3")
	f.wantRejected(action.AddLearner{Name: "demo-2", PeerURL: f.peerURL(2), VolumeID: "x"}, "already shows a2")
	for name, change := range map[string]func(*memberapi.Report){
		"another":    func(r *memberapi.Report) { r.Volume.ID = "another" },
		"data":       func(r *memberapi.Report) { r.Volume.Contents = memberapi.ContentsData },
		"authorized": func(r *memberapi.Report) { r.Volume.Authorization = &memberapi.Authorization{} },
		"starting":   func(r *memberapi.Report) { r.State = memberapi.StateStarting },
	} {
		f.agents[3].UpdateReport(change)
		t.Log(name)
		f.wantRejected(addAction(3), "is not the empty one that was seen")
		f.agents[3].UpdateReport(func(r *memberapi.Report) { *r = simcluster.WaitingReport("demo-3", "new-demo-3") })
	}
	f.mustRunAction(addAction(3))
	f.wantRejected(addAction(3), "already shows")
	f.wantRejected(addAction(4), "still shows the learner")
}

// TestJoin verifies that a member ID is given only to the pod for which the learner was added, and only before the
// learner has started.
func TestJoin(t *testing.T) {
	tier.Declare(t, 8*tier.Seconds, tier.MainPath)
	t.Parallel()
	f := newScaleUpFixture(t)
	f.wantRejected(authorizeAction(f, 3, 0xdead, "new-demo-3"), "does not show dead")
	id := f.addLearner(3)
	f.wantRejected(authorizeAction(f, 4, id, "new-demo-4"), "not as demo-4")
	f.wantRejected(authorizeAction(f, 3, id, "another"), "is not the one that was seen")
	f.agents[3].UpdateReport(func(r *memberapi.Report) { r.Volume.Contents = memberapi.ContentsData })
	f.wantRejected(authorizeAction(f, 3, id, "new-demo-3"), "is not empty any more")
	f.agents[3].UpdateReport(func(r *memberapi.Report) { r.Volume.Contents = memberapi.ContentsEmpty })
	f.agents[2].UpdateReport(func(r *memberapi.Report) { *r = simcluster.WaitingReport("demo-2", "emptied") })
	f.wantRejected(authorizeAction(f, 2, 0xa2, "emptied"), "as a voter or as started")
	f.mustRunAction(authorizeAction(f, 3, id, "new-demo-3"))
	f.mustRunAction(authorizeAction(f, 3, id, "new-demo-3")) // A retry after a lost response succeeds.
	f.etcd.Start(id, "demo-3", "https://demo-3")
	f.wantRejected(authorizeAction(f, 3, id, "new-demo-3"), "as a voter or as started")
}

func TestPromoteAndMoveLeader(t *testing.T) {
	tier.Declare(t, 7*tier.Seconds, tier.MainPath)
	t.Parallel()
	f := newScaleUpFixture(t)
	id := f.addLearner(3)
	move := action.MoveLeader{From: "demo-0", FromID: 0xa0, To: "demo-3", ToID: id}
	f.wantRejected(move, "no voter that has started")
	f.wantRejected(action.Promote{Name: "demo-4", ID: id}, "not as demo-4")
	if err := f.runAction(action.Promote{Name: "demo-3", ID: id}); err == nil || f.etcd.Members().Learners() == nil {
		t.Errorf("a learner that never started was promoted: %v", err)
	}
	f.etcd.Start(id, "demo-3", "https://demo-3")
	f.etcd.CatchUp(id)
	f.mustRunAction(action.Promote{Name: "demo-3", ID: id})
	if len(f.etcd.Members().Voters()) != 4 {
		t.Errorf("the members are %+v", f.etcd.Members())
	}
	f.mustRunAction(action.Promote{Name: "demo-3", ID: id}) // Promoting a voter is a no-op.
	f.mustRunAction(move)
	if f.etcd.Leader() != id {
		t.Errorf("the leader is %s", f.etcd.Leader())
	}
	if err := f.runAction(move); err == nil { // demo-0 is no longer the leader.
		t.Error("leadership moved from a follower")
	}
}

// TestWriteNoOp verifies that a no-op entry is committed only in the cluster with the recorded ID.
func TestWriteNoOp(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.mustRunAction(action.WriteNoOp{Name: "demo-1"})
	if calls := f.etcd.Calls(); !slices.Contains(calls, "WriteNoOp") {
		t.Errorf("the etcd calls are %v", calls)
	}
	f.etcd = fake.New(clusterID+1, f.etcd.Members()...)
	f.wantRejected(action.WriteNoOp{Name: "demo-1"}, "and the recorded one is")
}

// TestRemoveMember verifies that the action does not remove the leader, the last voter, a learner that was promoted
// meanwhile, or a member whose ID does not match the name.
func TestRemoveMember(t *testing.T) {
	tier.Declare(t, 5*tier.Seconds, tier.MainPath)
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.wantRejected(action.RemoveMember{Name: "demo-1", ID: 0xa2}, "not as demo-1")
	f.wantRejected(action.RemoveMember{Name: "demo-0", ID: 0xa0}, "leadership moves first")
	f.wantRejected(action.RemoveMember{Name: "demo-2", ID: 0xa2, OnlyLearner: true}, "has become a voter")
	f.mustRunAction(action.RemoveMember{Name: "demo-2", ID: 0xa2})
	f.wantRejected(action.RemoveMember{Name: "demo-2", ID: 0xa2}, "does not show a2")
	f.mustRunAction(action.RemoveMember{Name: "demo-1", ID: 0xa1})
	f.agents[0].UpdateReport(func(r *memberapi.Report) { r.Etcd.Leader = 0 })
	f.wantRejected(action.RemoveMember{Name: "demo-0", ID: 0xa0}, "is the last voter")
}

// TestRemovalHoldsEvictions verifies that a removal raises minAvailable. The PodDisruptionBudget counts the removed
// member's pod while that is ready, which would otherwise let a node drain evict a voter.
func TestRemovalHoldsEvictions(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	getPDB := func() *policyv1.PodDisruptionBudget {
		return getAs[policyv1.PodDisruptionBudget](t, client.ObjectKeyFromObject(f.cluster))
	}
	wantMinAvailable := func(stage string, want int) {
		t.Helper()
		if got := getPDB().Spec.MinAvailable.IntValue(); got != want {
			t.Errorf("%s, minAvailable is %d, want %d", stage, got, want)
		}
	}
	setDisruptedPods := func(pods map[string]metav1.Time) {
		b := getPDB()
		b.Status.DisruptedPods = pods
		updateStatus(t, b)
	}
	repair := action.Apply{Objects: []string{"PodDisruptionBudget/demo"}}
	removal := action.RemoveMember{Name: "demo-2", ID: 0xa2}

	setDisruptedPods(map[string]metav1.Time{"demo-1": metav1.Now()})
	f.wantRejected(removal, `pod "demo-1" is being evicted`)
	f.mustRunAction(repair)
	wantMinAvailable("without the removal", 2)

	setDisruptedPods(nil)
	f.mustRunAction(removal)
	wantMinAvailable("with the removal", 3)
	_, observed := f.observeCluster()
	if i := slices.IndexFunc(observed.Observation.Objects, func(o state.Object) bool { return o.State != state.ObjectCurrent }); i >= 0 {
		t.Errorf("while the removed member is ready, %+v is to be repaired", observed.Observation.Objects[i])
	}

	pod := f.getPod(2)
	pod.Status.Conditions = nil
	updateStatus(t, pod)
	f.mustRunAction(repair)
	wantMinAvailable("afterwards", 2)
}

// TestRemovalWithRejectedPDBUpdate verifies that a member can be removed although an admission policy rejects a
// PodDisruptionBudget that allows no eviction. Such policies are common.
func TestRemovalWithRejectedPDBUpdate(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	removal := action.RemoveMember{Name: "demo-2", ID: 0xa2}
	failApplyWith := func(failure error) {
		f.beforeWrite = func(verb string, _ runtime.Object) error {
			if verb == "apply" {
				return failure
			}
			return nil
		}
	}
	failApplyWith(apierrors.NewServiceUnavailable("try again"))
	f.wantRejected(removal, "raise the PodDisruptionBudget")

	failApplyWith(apierrors.NewForbidden(policyv1.Resource("poddisruptionbudgets"), "demo", errors.New("it must allow one eviction")))
	f.mustRunAction(removal)
}

// TestRemovalAfterAnEviction verifies that a removal is rejected if another pod was evicted after the observation.
func TestRemovalAfterAnEviction(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	c, observed := f.observeCluster()
	remove(t, f.getPod(1))
	f.wantRejectedOn(c, observed, action.RemoveMember{Name: "demo-2", ID: 0xa2}, `pod "demo-1" is being evicted or deleted`)
}

// TestDisarm verifies that a CORRUPT alarm is disarmed only after its member has been removed.
func TestDisarm(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.etcd.SetCorrupt(0xa2)
	f.wantRejected(action.DisarmCorrupt{ID: 0xa2}, "still shows a2")
	f.removeMember(0xa2)
	f.mustRunAction(action.DisarmCorrupt{ID: 0xa2})
	if f.etcd.HasCorruptAlarm(0xa2) {
		t.Error("the alarm is still raised")
	}
}

// TestLeaveAndJoinService verifies that members leave and rejoin the client Service, and that a repeated action keeps
// the first timestamp.
func TestLeaveAndJoinService(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	now := time.Date(2026, 1, 2, 3, 4, 5, 678900000, time.UTC)
	f.Actor.Now = func() time.Time { return now }
	names := []etcd.MemberName{"demo-1", "demo-2", "demo-7"}
	f.mustRunAction(action.LeaveService{Members: names})
	now = now.Add(time.Hour)
	f.mustRunAction(action.LeaveService{Members: names})
	for n := 1; n < 3; n++ {
		pod := f.getPod(n)
		if pod.Labels[v1alpha1.LabelServing] != "false" || pod.Annotations[v1alpha1.AnnotationWithdrawn] != "2026-01-02T03:04:05.6789Z" {
			t.Errorf("%s has %v and %v", pod.Name, pod.Labels, pod.Annotations)
		}
	}
	f.mustRunAction(action.JoinService{Members: names})
	pod := f.getPod(2)
	if _, hasAnnotation := pod.Annotations[v1alpha1.AnnotationWithdrawn]; hasAnnotation || pod.Labels[v1alpha1.LabelServing] != "true" {
		t.Errorf("%s has %v and %v", pod.Name, pod.Labels, pod.Annotations)
	}
	if f.getPod(0).Labels[v1alpha1.LabelServing] != "true" {
		t.Error("demo-0 was withdrawn too")
	}
}
