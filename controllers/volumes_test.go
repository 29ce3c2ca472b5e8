//go:build envtest

package controllers

import (
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// TestResize verifies that the StatefulSet is scaled only from the observed size, and never below the ordinal of a
// listed member. The result equals the desired StatefulSet.
func TestResize(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.wantRejected(action.ScaleStatefulSet{From: 5, To: 7}, "runs 3 pods, not 5")
	f.wantRejected(action.ScaleStatefulSet{From: 3, To: 2}, "still shows a2 of ordinal 2")
	f.wantRejected(action.ScaleStatefulSet{From: 3, To: 0}, "still shows a0 of ordinal 0")
	f.mustRunAction(action.ScaleStatefulSet{From: 3, To: 5})
	sts := getAs[appsv1.StatefulSet](t, client.ObjectKeyFromObject(f.cluster))
	if *sts.Spec.Replicas != 5 {
		t.Fatalf("the StatefulSet runs %d pods", *sts.Spec.Replicas)
	}
	if hash := sts.Annotations[v1alpha1.AnnotationAppliedHash]; hash != builders.ContentHash(f.desiredStatefulSet()) {
		t.Errorf("the hash %s does not match the desired StatefulSet", hash)
	}
	f.mustRunAction(action.ScaleStatefulSet{From: 5, To: 3})
	f.setHibernated(true)
	f.mustRunAction(action.ScaleStatefulSet{From: 3, To: 0})
}

// desiredStatefulSet returns the desired StatefulSet of a new observation.
func (f *clusterFixture) desiredStatefulSet() *appsv1.StatefulSet {
	f.t.Helper()
	_, observed := f.observeCluster()
	for _, o := range observed.DesiredObjects {
		if sts, ok := o.(*appsv1.StatefulSet); ok {
			return sts
		}
	}
	f.t.Fatal("no StatefulSet is wanted")
	return nil
}

// TestRecreateStatefulSet verifies that the StatefulSet is deleted with orphan propagation, and that its pods are not
// modified.
func TestRecreateStatefulSet(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	before := f.getPod(1).ResourceVersion
	f.mustRunAction(action.RecreateStatefulSet{})
	sts := getAs[appsv1.StatefulSet](t, client.ObjectKeyFromObject(f.cluster)) // No garbage collector finishes the deletion.
	if sts.DeletionTimestamp == nil || !slices.Contains(sts.Finalizers, metav1.FinalizerOrphanDependents) {
		t.Errorf("the StatefulSet is %+v", sts.ObjectMeta)
	}
	if f.getPod(1).ResourceVersion != before {
		t.Error("a pod was written")
	}
	f.wantRejected(action.RecreateStatefulSet{}, "no StatefulSet at the moment")
}

// TestExpandVolumes verifies that PVCs grow and never shrink.
func TestExpandVolumes(t *testing.T) {
	t.Parallel()
	class := &storagev1.StorageClass{Name: "grows", Provisioner: "example.com/none", AllowVolumeExpansion: new(true)}
	create(t, class)
	f := newClusterFixture(t, 3, func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = &class.Name })
	bindPVCs(t, f)
	f.mustRunAction(action.ExpandVolumes{PVCs: []string{"data-demo-0", "data-demo-2"}, SizeBytes: 3 << 30})
	for n, want := range []string{"3Gi", "2Gi", "3Gi"} {
		if got := f.getPVC(n).Spec.Resources.Requests[corev1.ResourceStorage]; got.String() != want {
			t.Errorf("PVC %d requests %s, want %s", n, &got, want)
		}
	}
	f.mustRunAction(action.ExpandVolumes{PVCs: []string{"data-demo-0"}, SizeBytes: 1 << 30})
	if got := f.getPVC(0).Spec.Resources.Requests[corev1.ResourceStorage]; got.String() != "3Gi" {
		t.Errorf("the PVC shrank to %s", &got)
	}
}

// TestSizeBelowVolumes verifies that the API server accepts a size below that of the volumes, and that this changes
// neither the PVC template nor the etcd quota.
func TestSizeBelowVolumes(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	bindPVCs(t, f)
	c := getAs[v1alpha1.EtcdCluster](t, client.ObjectKeyFromObject(f.cluster))
	c.Spec.Storage.Size.Set(1 << 30)
	update(t, c)
	_, observed := f.observeCluster()
	if o := observed.Observation; observed.Desired.StorageSize != 1<<30 || o.PVCTemplateDiff != "" || o.Template.Changes.Any() {
		t.Errorf("size %d: PVC template %q, pod template %q", observed.Desired.StorageSize, o.PVCTemplateDiff, o.Template.Changes)
	}
}

// bindPVCs binds each PVC to a volume, because an unbound PVC cannot be expanded.
func bindPVCs(t *testing.T, f *clusterFixture) {
	t.Helper()
	for n := range 3 {
		pvc := f.getPVC(n)
		pvc.Spec.VolumeName = "volume-" + f.cluster.Namespace
		update(t, pvc)
		pvc.Status.Phase = corev1.ClaimBound
		pvc.Status.Capacity = pvc.Spec.Resources.Requests
		updateStatus(t, pvc)
	}
}

// TestMarkVolumes verifies that a PVC is annotated with the member that its agent reports. An existing annotation is
// replaced only if the member list shows the new member instead of the old one.
func TestMarkVolumes(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	mark := action.MarkVolumes{ClusterID: clusterID, PVCs: []string{"data-demo-2"}}
	setAnnotations := func(annotations map[string]string) {
		pvc := f.getPVC(2)
		pvc.Annotations = annotations
		update(t, pvc)
	}
	wantMember := func(want string) {
		t.Helper()
		if got := f.getPVC(2).Annotations; got[v1alpha1.AnnotationMember] != want || got[v1alpha1.AnnotationFormed] != clusterID.String() {
			t.Errorf("the PVC has the annotations %v, want member %s", got, want)
		}
	}
	setAnnotations(nil)
	f.mustRunAction(mark)
	wantMember("a2")
	setAnnotations(map[string]string{v1alpha1.AnnotationMember: "a1"})
	f.wantRejected(mark, "is marked for member a1 and its volume holds a2")
	setAnnotations(map[string]string{v1alpha1.AnnotationMember: "dead"}) // a member that was removed
	f.mustRunAction(mark)
	wantMember("a2")
	setAnnotations(map[string]string{v1alpha1.AnnotationFormed: "deadbeef", v1alpha1.AnnotationMember: "a2"}) // The agent's report overrides a wrong ID.
	f.mustRunAction(mark)
	wantMember("a2")
	f.agents[2].UpdateReport(func(r *memberapi.Report) { r.Volume.Authorization.MemberID = 0xbeef })
	f.wantRejected(mark, "is marked for member a2 and its volume holds beef")
	f.agents[2].UpdateReport(func(r *memberapi.Report) { r.Volume.Authorization = nil })
	setAnnotations(map[string]string{v1alpha1.AnnotationFormed: "deadbeef", v1alpha1.AnnotationMember: "a2"})
	f.wantRejected(mark, "is marked for cluster deadbeef, and no agent says otherwise")
	setAnnotations(map[string]string{v1alpha1.AnnotationMember: "a2"})
	f.mustRunAction(mark)
	wantMember("a2")
}

// TestBootstrapStateOfPVCs verifies that PVCs without the annotation get the state that the spec names, and that a member which
// joins after a change of the spec gets that of the others.
func TestBootstrapStateOfPVCs(t *testing.T) {
	t.Parallel()
	selectRevision := func(revision int64) func(*v1alpha1.EtcdCluster) {
		return func(c *v1alpha1.EtcdCluster) {
			c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{StoreName: mainStore, Revision: revision}}
		}
	}
	f := newClusterFixture(t, 3, nil)
	annotateAgain := func(ordinals ...int) {
		t.Helper()
		for _, n := range ordinals {
			pvc := f.getPVC(n)
			delete(pvc.Annotations, v1alpha1.AnnotationBootstrapState)
			update(t, pvc)
		}

		wantCondition(t, f.settle(t, f.cluster).Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, "Steady")
		for n := range 3 {
			if got := f.getPVC(n).Annotations[v1alpha1.AnnotationBootstrapState]; got != "{revision: 7, storeName: main}" {
				t.Errorf("PVC %d has the state %q", n, got)
			}
		}
	}

	f.updateCluster(selectRevision(7))
	annotateAgain(0, 1, 2)
	f.updateCluster(selectRevision(9))
	annotateAgain(2)
}

// TestPrune verifies that only objects that the cluster owns and no longer needs are deleted, and never kinds that
// store data.
func TestPrune(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.wantRejected(action.DeleteObjects{Objects: []string{"PodDisruptionBudget/demo"}}, "shall have")
	f.wantRejected(action.DeleteObjects{Objects: []string{"PersistentVolumeClaim/data-demo-0"}}, "no PersistentVolumeClaim is ever pruned")
	_, observed := f.observeCluster()
	observed.DesiredObjects = slices.DeleteFunc(observed.DesiredObjects, func(o client.Object) bool { _, ok := o.(*policyv1.PodDisruptionBudget); return ok })
	unownedPDB := &policyv1.PodDisruptionBudget{Namespace: f.cluster.Namespace, Name: "theirs"}
	create(t, unownedPDB)
	f.wantRejectedOn(getCluster(t, f.cluster), observed, action.DeleteObjects{Objects: []string{"PodDisruptionBudget/theirs"}}, "not this cluster's")
	deletion := action.DeleteObjects{Objects: []string{"PodDisruptionBudget/demo", "PodDisruptionBudget/none"}}
	if err := f.runActionOn(getCluster(t, f.cluster), observed, deletion); err != nil {
		t.Fatal(err)
	}
	wantNotFound[policyv1.PodDisruptionBudget](t, client.ObjectKeyFromObject(f.cluster))
}
