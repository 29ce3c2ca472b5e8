//go:build envtest

package controllers

import (
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

func authorizeAction(f *clusterFixture, n int, id etcd.MemberID, volume string) action.Action {
	return action.AuthorizeLearner{Name: f.memberName(n), ID: id, VolumeID: volume}
}

// TestStaleObservationChangesNothing verifies that no action changes Kubernetes, etcd or an agent if the EtcdCluster was modified
// after the observation.
func TestStaleObservationChangesNothing(t *testing.T) {
	t.Parallel()
	f := newScaleUpFixture(t)
	id := f.addLearner(3)
	callsBefore := len(f.etcd.Calls())
	names := []etcd.MemberName{"demo-1"}
	for _, staleAction := range []action.Action{
		action.AddLearner{Name: "demo-4", PeerURL: f.peerURL(4), VolumeID: "new-demo-4"},
		authorizeAction(f, 3, id, "new-demo-3"),
		action.Promote{Name: "demo-3", ID: id},
		action.MoveLeader{From: "demo-0", FromID: 0xa0, To: "demo-1", ToID: 0xa1},
		action.RemoveMember{Name: "demo-2", ID: 0xa2},
		action.DisarmCorrupt{ID: 0xdead},
		action.Compact{Revision: 5}, action.DisarmNoSpace{IDs: []etcd.MemberID{0xa0}}, action.Defragment{Name: "demo-1", ID: 0xa1},
		action.Downgrade{To: "3.6"}, action.CancelDowngrade{To: "3.6"},
		action.PrepareMember{Name: "demo-0", To: "3.6"}, action.EndPreparation{Name: "demo-0"},
		action.LeaveService{Members: names}, action.JoinService{Members: names},
		action.DeleteStaleClaim{Name: "demo-4"},
		action.DeleteEmptyClaim{Name: "demo-4", VolumeID: "new-demo-4"},
		action.DeleteUnboundClaim{Name: "demo-4"},
		action.ForceDeletePod{Name: "demo-4"},
		action.ScaleStatefulSet{From: 5, To: 7},
		action.RecreateStatefulSet{},
		action.ExpandVolumes{PVCs: []string{"data-demo-0"}, SizeBytes: 4 << 30},
		action.DeleteObjects{Objects: []string{"PodDisruptionBudget/demo"}},
		action.MarkVolumes{ClusterID: clusterID, PVCs: []string{"data-demo-0"}},
	} {
		c, observed := f.observeCluster()
		f.updateCluster(func(c *v1alpha1.EtcdCluster) {
			c.Annotations = map[string]string{"example.com/seen": action.Describe(staleAction).String()}
		})
		before := f.writes.Load()
		if err := f.runActionOn(c, observed, staleAction); !apierrors.IsConflict(err) {
			t.Errorf("%s on a stale view gave %v, want a conflict", action.Describe(staleAction), err)
		}
		if n := f.writes.Load() - before; n > 1 { // The one write is the rejected intent.
			t.Errorf("%s on a stale view wrote %d times", action.Describe(staleAction), n)
		}
	}
	if calls := f.etcd.Calls(); len(calls) != callsBefore {
		t.Errorf("unexpected etcd calls: %v", calls)
	}
	if joins := f.agents[3].JoinRequests(); len(joins) != 0 {
		t.Errorf("the agent received the join requests %+v", joins)
	}
}

// TestLateDeletionFails verifies that a crashed operator's request to delete an empty PVC fails if it arrives after
// the volume has joined the cluster.
func TestLateDeletionFails(t *testing.T) {
	t.Parallel()
	f := newScaleUpFixture(t)
	id := f.addLearner(3)
	stalePVC := f.getPVC(3)
	f.mustRunAction(authorizeAction(f, 3, id, "new-demo-3"))
	preconditions := client.Preconditions{UID: &stalePVC.UID, ResourceVersion: &stalePVC.ResourceVersion}
	if err := apiServer.Delete(t.Context(), stalePVC, preconditions); !apierrors.IsConflict(err) {
		t.Errorf("the late deletion gave %v, want a conflict", err)
	}
}

// TestOnlyRecordedOperatorActs verifies that actions fail if status.operator names another operator.
func TestOnlyRecordedOperatorActs(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	c, observed := f.observeCluster()
	c.Status.Operator = "other/b"
	f.wantRejectedOn(c, observed, action.RemoveMember{Name: "demo-2", ID: 0xa2}, "another operator manages this cluster")
	f.wantRejectedOn(c, observed, action.DeleteStaleClaim{Name: "demo-2"}, "another operator manages this cluster")
	f.getPVC(2) // The PVC still exists.
}
