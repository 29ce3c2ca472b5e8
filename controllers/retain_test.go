//go:build envtest

package controllers

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/test/promise"
)

func withDeletePolicy(c *v1alpha1.EtcdCluster) { c.Spec.Storage.WhenDeleted = v1alpha1.RetentionDelete }

func (f *clusterFixture) setWhenDeleted(policy v1alpha1.RetentionPolicy) {
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.WhenDeleted = policy })
}

// dryRunDelete returns the result of a dry-run deletion of the EtcdCluster.
func (f *clusterFixture) dryRunDelete(propagation metav1.DeletionPropagation) error {
	return apiServer.Delete(f.t.Context(), f.cluster, client.DryRunAll, client.PropagationPolicy(propagation))
}

// waitForDeleteRejection waits until the deletion is rejected, and returns the error. A new admission policy needs a
// moment to take effect.
func (f *clusterFixture) waitForDeleteRejection() error {
	f.t.Helper()
	for deadline := time.Now().Add(20 * time.Second); time.Now().Before(deadline); <-time.After(100 * time.Millisecond) {
		if err := f.dryRunDelete(metav1.DeletePropagationBackground); err != nil {
			return err
		}
	}
	promise.Broken(f.t, "an EtcdCluster with Retain can be deleted while its PVC has the owners %v", f.getPVC(0).OwnerReferences)
	f.t.FailNow()
	return nil
}

func installPolicy(t *testing.T) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "config", "crd", "policy", "retain_volumes.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	for document := range strings.SplitSeq(string(text), "\n---\n") {
		o := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), &o.Object); err != nil {
			t.Fatal(err)
		}
		if err := apiServer.Create(t.Context(), o); client.IgnoreAlreadyExists(err) != nil {
			t.Fatal(err)
		}
	}
}

// TestRetainWins verifies that PVCs cannot be deleted with their EtcdCluster if whenDeleted changes to Retain while
// the operator is down. The user can still delete the EtcdCluster without the operator.
func TestRetainWins(t *testing.T) {
	t.Parallel()
	installPolicy(t)
	f := newClusterFixture(t, 3, withDeletePolicy)
	wantDeleteAllowed := func(stage string, propagation metav1.DeletionPropagation) {
		t.Helper()
		if err := f.dryRunDelete(propagation); err != nil {
			t.Errorf("%s: %v", stage, err)
		}
	}
	f.setWhenDeleted(v1alpha1.RetentionRetain)
	if err := f.waitForDeleteRejection(); !strings.Contains(err.Error(), "the operator has not acted") {
		t.Errorf("the deletion was rejected with: %v", err)
	}
	if f.dryRunDelete(metav1.DeletePropagationForeground) == nil {
		t.Error("a foreground deletion is allowed")
	}
	wantDeleteAllowed("with --cascade=orphan", metav1.DeletePropagationOrphan)
	f.setWhenDeleted(v1alpha1.RetentionDelete)
	wantDeleteAllowed("with Delete", metav1.DeletePropagationBackground)

	// The action lists no objects, as if the cache did not show their owner references yet.
	f.setWhenDeleted(v1alpha1.RetentionRetain)
	f.mustRunAction(action.Retain{})
	wantDeleteAllowed("after the operator has acted", metav1.DeletePropagationBackground)
	caSecret := getAs[corev1.Secret](t, keyIn(f.cluster, pki.PeerCA.SecretName(f.cluster.Name)))
	for _, o := range []client.Object{f.getPVC(0), f.getPVC(1), f.getPVC(2), caSecret} {
		if len(o.GetOwnerReferences()) > 0 {
			promise.Broken(t, "%s is still owned by the EtcdCluster", o.GetName())
		}
	}

	// The operator has recorded that the cluster owns the PVCs, but never added the owner references.
	f.setWhenDeleted(v1alpha1.RetentionDelete)
	f.mustRunAction(action.MarkVolumes{ClusterID: clusterID})
	f.setWhenDeleted(v1alpha1.RetentionRetain)
	_ = f.waitForDeleteRejection()
	f.settle(t, f.cluster)
	wantDeleteAllowed("with no owner references to remove", metav1.DeletePropagationBackground)
}

// TestRetainAllowsNamespaceDeletion verifies that the admission policy does not block the deletion of a namespace,
// which deletes the PVCs anyway.
func TestRetainAllowsNamespaceDeletion(t *testing.T) {
	t.Parallel()
	installPolicy(t)
	f := newClusterFixture(t, 1, withDeletePolicy)
	f.setWhenDeleted(v1alpha1.RetentionRetain)
	_ = f.waitForDeleteRejection()
	remove(t, &corev1.Namespace{Name: f.cluster.Namespace})
	eventually(t, 20*time.Second, func() error {
		return apiServer.DeleteAllOf(t.Context(), &v1alpha1.EtcdCluster{}, client.InNamespace(f.cluster.Namespace)) // as the namespace controller does
	})
}

// TestOldVolumesFollowWhenDeleted verifies that whenDeleted also applies to the PVCs from before a restore, even if it
// is changed afterwards.
func TestOldVolumesFollowWhenDeleted(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	oldPVC := f.getPVC(0)
	currentPVC := &corev1.PersistentVolumeClaim{
		Namespace: oldPVC.Namespace, Name: "data-3-demo-0", Labels: oldPVC.Labels, Annotations: oldPVC.Annotations,
		Spec: oldPVC.Spec,
	}
	manualPVC := &corev1.PersistentVolumeClaim{
		Namespace: oldPVC.Namespace, Name: "data-2-demo-0", Labels: oldPVC.Labels,
		Spec: oldPVC.Spec,
	}
	create(t, currentPVC)
	create(t, manualPVC)
	oldPVC.Annotations = map[string]string{v1alpha1.AnnotationFormed: "c0", v1alpha1.AnnotationSuperseded: "3"}
	update(t, oldPVC)
	c := getCluster(t, f.cluster)
	c.Status.Record.Epoch = 3
	updateStatus(t, c)
	sts := getAs[appsv1.StatefulSet](t, client.ObjectKeyFromObject(c))
	remove(t, sts) // The operator recreates the StatefulSet for the new PVCs.
	for _, policy := range []v1alpha1.RetentionPolicy{v1alpha1.RetentionRetain, v1alpha1.RetentionDelete, v1alpha1.RetentionRetain} {
		f.setWhenDeleted(policy)
		c = f.settle(t, f.cluster)
		for _, pvc := range []*corev1.PersistentVolumeClaim{currentPVC, oldPVC, manualPVC} {
			live := getAs[corev1.PersistentVolumeClaim](t, client.ObjectKeyFromObject(pvc))
			if isOwned := metav1.IsControlledBy(live, c); isOwned != (policy == v1alpha1.RetentionDelete && pvc != manualPVC) {
				t.Errorf("with %s, %s is owned by the EtcdCluster: %t", policy, pvc.Name, isOwned)
			}
		}
	}
}
