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

func joinOf(f *formed, n int, id etcd.MemberID, volume string) action.Action {
	return action.AuthorizeLearner{Name: f.name(n), ID: id, VolumeID: volume}
}

// Whoever observed before somebody else wrote does nothing at all: neither to
// Kubernetes nor to etcd nor to an agent.
func TestEveryChangeIsFenced(t *testing.T) {
	t.Parallel()
	f := growing(t)
	id := f.addLearner(3)
	asked := len(f.etcd.Calls())
	names := []etcd.MemberName{"demo-1"}
	for _, step := range []action.Action{
		action.AddLearner{Name: "demo-4", PeerURL: f.peerURL(4), VolumeID: "new-demo-4"},
		joinOf(f, 3, id, "new-demo-3"),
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
		action.ForceDeletePod{Name: "demo-4"},
		action.ScaleStatefulSet{From: 5, To: 7},
		action.RecreateStatefulSet{},
		action.ExpandVolumes{Claims: []string{"data-demo-0"}, Size: 4 << 30},
		action.DeleteObjects{Objects: []string{"PodDisruptionBudget/demo"}},
		action.MarkVolumes{ClusterID: clusterID, Claims: []string{"data-demo-0"}},
	} {
		c, sight := f.look()
		f.edit(func(c *v1alpha1.EtcdCluster) {
			c.Annotations = map[string]string{"example.com/seen": action.Describe(step).String()}
		})
		before := f.writes.Load()
		if err := f.doOn(c, sight, step); !apierrors.IsConflict(err) {
			t.Errorf("%s on a stale view gave %v, want a conflict", action.Describe(step), err)
		}
		if n := f.writes.Load() - before; n > 1 { // the intent that was refused
			t.Errorf("%s on a stale view wrote %d times", action.Describe(step), n)
		}
	}
	if calls := f.etcd.Calls(); len(calls) != asked {
		t.Errorf("of etcd was asked %v", calls)
	}
	if joins := f.agents[3].joined(); len(joins) != 0 {
		t.Errorf("the agent was told %+v", joins)
	}
}

// A dead operator has asked to delete an empty PVC. The request arrives after that volume has joined.
func TestLateDeletionFails(t *testing.T) {
	t.Parallel()
	f := growing(t)
	id := f.addLearner(3)
	read := f.claim(3)
	f.succeeds(joinOf(f, 3, id, "new-demo-3"))
	late := client.Preconditions{UID: &read.UID, ResourceVersion: &read.ResourceVersion}
	if err := apiServer.Delete(t.Context(), read, late); !apierrors.IsConflict(err) {
		t.Errorf("the late deletion gave %v, want a conflict", err)
	}
}

// An operator that is not recorded on the cluster does nothing.
func TestOthersChangeNothing(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	c, sight := f.look()
	c.Status.Operator = "other/b"
	f.refusesOn(c, sight, action.RemoveMember{Name: "demo-2", ID: 0xa2}, "another operator manages this cluster")
	f.refusesOn(c, sight, action.DeleteStaleClaim{Name: "demo-2"}, "another operator manages this cluster")
	f.claim(2) // it is still there
}
