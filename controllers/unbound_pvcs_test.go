//go:build envtest

package controllers

import (
	"context"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/test/cure"
)

// newPendingFixture creates a cluster of three members whose pods wait for PVCs that get no volumes.
func newPendingFixture(t *testing.T, change func(*v1alpha1.EtcdCluster)) *clusterFixture {
	f := &clusterFixture{t: t, testOperator: newTestOperator("system/a"), cluster: createCluster(t, change)}
	f.Observer.Now = func() time.Time { return time.Now().Add(time.Minute) } // The operator diagnoses no new PVC.
	f.scale(3)
	f.settle(t, f.cluster)
	for n := range 3 {
		f.addPVC(n, nil)
		create(t, newMemberPod(t, f.cluster, n))
	}
	f.wantStalled("NoStorageClass", "StorageClass")
	return f
}

// TestCorrectedStorageClass verifies that a corrected spec.storage reaches the claim template and the unbound PVCs of
// a cluster that has not formed, and that a PVC with a volume is kept.
func TestCorrectedStorageClass(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*v1alpha1.EtcdCluster){
		"misspelled": func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = new("fsat") },
		"no default, from a backup": func(c *v1alpha1.EtcdCluster) {
			c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{ClaimName: "old", File: "snapshot.db"}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newPendingFixture(t, change)
			bound := f.getPVC(2)
			bound.Spec.VolumeName = "volume"
			update(t, bound)
			waitForLaterTimestamp(t, bound)
			f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = new("fast") })
			f.settle(t, f.cluster)
			f.finishStatefulSetRecreation()
			f.settle(t, f.cluster)
			for n := range 2 {
				pvc := f.getPVC(n)
				if pvc.DeletionTimestamp == nil {
					t.Fatalf("%s was not deleted", pvc.Name)
				}
				pvc.Finalizers = nil
				update(t, pvc)
				if class := f.addPVC(n, nil).Spec.StorageClassName; class == nil || *class != "fast" {
					t.Errorf("the new %s does not have the corrected class", pvc.Name)
				}
				create(t, newMemberPod(t, f.cluster, n))
			}
			f.wantStalled("NoStorageClass", `"fast"`) // This class does not exist either, and that causes no further deletion.
			for n := range 3 {
				f.wantNotDeleted(n)
			}
		})
	}
}

func TestStorageClassAdviceCures(t *testing.T) {
	t.Parallel()
	f := newPendingFixture(t, func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = new("fsat") })
	waitForLaterTimestamp(t, f.getPVC(2))
	correct := cure.Follow(t, advice.SetStorageClass).Reached(f.readMemberProblem(0))
	runCommand(t, correct.Command("STORAGE_CLASS", "fast"))
	f.settle(t, f.cluster)
	f.finishStatefulSetRecreation()
	f.settle(t, f.cluster)
	for n := range 3 {
		pvc := f.getPVC(n)
		pvc.Finalizers = nil
		update(t, pvc)
	}
	f.Observer.Etcd = f.newEtcdPool()
	f.addRunningMembers(3) // This fails unless the operator has deleted the PVCs and the pods.
	correct.Cured(readCondition(f.settle(t, f.cluster).Status.Conditions, v1alpha1.ConditionReady))
}

// waitForLaterTimestamp waits until new objects are younger than o. Timestamps have a resolution of one second.
func waitForLaterTimestamp(t *testing.T, o client.Object) {
	err := wait.PollUntilContextCancel(t.Context(), 50*time.Millisecond, true, func(context.Context) (bool, error) {
		return time.Now().Unix() > o.GetCreationTimestamp().Unix(), nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestDeleteOnlyUnboundPVCs verifies that a PVC is kept if it may have got data since it was observed.
func TestDeleteOnlyUnboundPVCs(t *testing.T) {
	t.Parallel()
	f := newPendingFixture(t, nil)
	for n, change := range []func(*corev1.PersistentVolumeClaim){
		func(pvc *corev1.PersistentVolumeClaim) { pvc.Spec.VolumeName = "volume" },
		func(pvc *corev1.PersistentVolumeClaim) {
			pvc.Annotations = map[string]string{v1alpha1.AnnotationMember: "a1"}
		},
		func(pvc *corev1.PersistentVolumeClaim) { pvc.Labels = nil },
	} {
		c, observed := f.observeCluster()
		pvc := f.getPVC(n)
		change(pvc)
		update(t, pvc)
		if err := f.runActionOn(c, observed, action.DeleteUnboundClaim{Name: f.memberName(n)}); err == nil || !strings.Contains(err.Error(), "may have data") {
			t.Errorf("%s: got %v", pvc.Name, err)
		}
		f.wantNotDeleted(n)
	}
}
