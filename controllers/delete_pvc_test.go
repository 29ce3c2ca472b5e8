//go:build envtest

package controllers

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient/fake"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/test/promise"
)

// wantNotDeleted fails the test if the PVC or the pod of ordinal n is missing or terminating.
func (f *clusterFixture) wantNotDeleted(n int) {
	f.t.Helper()
	pvc, pod := f.getPVC(n), f.getPod(n)
	if pvc.DeletionTimestamp != nil {
		promise.Broken(f.t, "PVC %s is being deleted", pvc.Name)
	}
	if pod.DeletionTimestamp != nil {
		f.t.Errorf("pod %s is being deleted", pod.Name)
	}
}

// TestPVCOfListedMemberIsKept verifies that a PVC is not deleted while the pod's address, the PVC's annotations or the
// agent's report link it to a member in the member list.
func TestPVCOfListedMemberIsKept(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	deletion := action.DeleteStaleClaim{Name: "demo-2"}
	f.wantRejected(deletion, "still shows demo-2 as a2")
	f.etcd.Fail("MemberList", fake.Before, context.DeadlineExceeded)
	// The observation consumes the first failure, and the action the second.
	f.etcd.Fail("MemberList", fake.Before, context.DeadlineExceeded)
	f.wantRejected(deletion, "not yet")

	f.removeMember(0xa2)
	f.annotatePVC(2, v1alpha1.AnnotationMember, "a1")
	f.wantRejected(deletion, "holds a1, which the member list still shows")
	f.annotatePVC(2, v1alpha1.AnnotationMember, "what?")
	f.wantRejected(deletion, "what?")
	f.annotatePVC(2, v1alpha1.AnnotationMember, "a2")
	f.annotatePVC(2, v1alpha1.AnnotationFormed, "c2")
	f.wantRejected(deletion, "belongs to cluster c2")
	f.annotatePVC(2, v1alpha1.AnnotationFormed, clusterID.String())
	f.agents[2].UpdateReport(func(r *memberapi.Report) { r.Volume.Authorization.MemberID = 0xa0 })
	f.wantRejected(deletion, "holds a0, which the member list still shows")
	f.wantNotDeleted(2)

	f.agents[2].UpdateReport(func(r *memberapi.Report) { r.Volume.Authorization.MemberID = 0xa2 })
	f.mustRunAction(deletion)
	if f.getPVC(2).DeletionTimestamp == nil || f.getPod(2).DeletionTimestamp == nil {
		t.Error("the PVC or the pod was not deleted")
	}
	f.wantNotDeleted(1)
	f.wantWrites(t, 1, "the intent to delete objects that are already terminating", func() { f.mustRunAction(deletion) })
}

// TestPVCDeletionChecksClusterID verifies that only the member list of the recorded cluster permits the deletion of a PVC.
func TestPVCDeletionChecksClusterID(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	c, observed := f.observeCluster()
	observed.Etcd = fake.New(0xc2, etcd.Member{ID: 1, PeerURLs: []string{"https://elsewhere:2380"}, ClientURLs: []string{"https://elsewhere:2379"}})
	f.wantRejectedOn(c, observed, action.DeleteStaleClaim{Name: "demo-2"}, "of cluster c2")
	c, observed = f.observeCluster()
	observed.Etcd = nil
	f.wantRejectedOn(c, observed, action.DeleteStaleClaim{Name: "demo-2"}, "no member was there")
	f.wantNotDeleted(2)
}

// TestRecreatedObjectsAreNotChanged verifies that actions do not change a pod or PVC that was recreated after the
// observation.
func TestRecreatedObjectsAreNotChanged(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.removeMember(0xa2)
	_, observed := f.observeCluster()
	f.recreate(f.getPod(2))
	for _, action := range []action.Action{
		action.DeleteStaleClaim{Name: "demo-2"}, action.ForceDeletePod{Name: "demo-2"},
		action.LeaveService{Members: []etcd.MemberName{"demo-2"}}, action.JoinService{Members: []etcd.MemberName{"demo-2"}},
	} {
		f.wantRejectedOn(getCluster(t, f.cluster), observed, action, `pod "demo-2" is not the one that was seen`)
	}
	f.recreate(f.getPVC(2))
	for _, action := range []action.Action{
		action.DeleteStaleClaim{Name: "demo-2"}, action.ExpandVolumes{PVCs: []string{"data-demo-2"}, SizeBytes: 9 << 30},
		action.MarkVolumes{ClusterID: clusterID, PVCs: []string{"data-demo-2"}},
	} {
		f.wantRejectedOn(getCluster(t, f.cluster), observed, action, "claim data-demo-2 is not the one that was seen")
	}
	f.wantNotDeleted(2)
}

// recreate deletes an object and creates a copy with a new UID.
func (f *clusterFixture) recreate(o client.Object) {
	f.t.Helper()
	replacement := o.DeepCopyObject().(client.Object)
	o.SetFinalizers(nil)
	update(f.t, o)
	remove(f.t, o, client.GracePeriodSeconds(0))
	replacement.SetUID("")
	replacement.SetResourceVersion("")
	create(f.t, replacement)
}

// TestForceDeletePod verifies that a pod is force-deleted only if its node does not exist.
func TestForceDeletePod(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.wantRejected(action.ForceDeletePod{Name: "demo-0"}, "exists")
	f.wantNotDeleted(0)
	remove(t, f.getNode(0))
	f.mustRunAction(action.ForceDeletePod{Name: "demo-0"})
	wantNotFound[corev1.Pod](t, keyIn(f.cluster, "demo-0"))
	f.mustRunAction(action.ForceDeletePod{Name: "demo-0"})
}

// TestDeleteOnlyEmptyPVCs verifies that, without a member list, a PVC is deleted only if both its annotations and
// its agent show that it never held a member.
func TestDeleteOnlyEmptyPVCs(t *testing.T) {
	t.Parallel()
	f := newScaleUpFixture(t)
	f.wantRejected(action.DeleteEmptyClaim{Name: "demo-1"}, "has the annotation")
	f.wantNotDeleted(1)
	f.wantRejected(action.DeleteEmptyClaim{Name: "demo-3", VolumeID: "another"}, "does not wait on the empty volume")

	deletion := action.DeleteEmptyClaim{Name: "demo-3", VolumeID: "new-demo-3"}
	c, observed := f.observeCluster()
	pvc := f.getPVC(3)
	pvc.Annotations = map[string]string{v1alpha1.AnnotationJoining: "a3"}
	update(t, pvc)
	f.wantRejectedOn(c, observed, deletion, v1alpha1.AnnotationJoining)
	if _, observed := f.observeCluster(); !observed.Observation.Members[3].PVC.AssignedToLearner {
		t.Error("the annotation is not observed")
	}
	pvc.Annotations = nil
	update(t, pvc)
	f.agents[3].UpdateReport(func(r *memberapi.Report) { r.Volume.Contents = memberapi.ContentsData })
	f.wantRejected(deletion, "does not wait on the empty volume")
	f.wantNotDeleted(3)

	f.agents[3].UpdateReport(func(r *memberapi.Report) { r.Volume.Contents = memberapi.ContentsEmpty })
	f.mustRunAction(deletion)
	for _, o := range []client.Object{pvc, &corev1.Pod{Namespace: f.cluster.Namespace, Name: "demo-3"}} {
		if err := apiServer.Get(t.Context(), client.ObjectKeyFromObject(o), o); err == nil && o.GetDeletionTimestamp() == nil {
			t.Errorf("%s was not deleted", o.GetName())
		}
	}
}
