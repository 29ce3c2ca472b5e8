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

func deletesVolumes(c *v1alpha1.EtcdCluster) { c.Spec.Storage.WhenDeleted = v1alpha1.RetentionDelete }

func (f *formed) whenDeleted(policy v1alpha1.RetentionPolicy) {
	f.edit(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.WhenDeleted = policy })
}

// tryDelete asks whether the EtcdCluster may be deleted, and leaves it there.
func (f *formed) tryDelete(how metav1.DeletionPropagation) error {
	return apiServer.Delete(f.t.Context(), f.c, client.DryRunAll, client.PropagationPolicy(how))
}

// refusedDeletion waits for the refusal: a policy takes a moment to come into force.
func (f *formed) refusedDeletion() error {
	f.t.Helper()
	for deadline := time.Now().Add(20 * time.Second); time.Now().Before(deadline); <-time.After(100 * time.Millisecond) {
		if err := f.tryDelete(metav1.DeletePropagationBackground); err != nil {
			return err
		}
	}
	promise.Broken(f.t, "an EtcdCluster that says Retain can be deleted, and its claim has the owners %v", f.claim(0).OwnerReferences)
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

// TestRetainWins: whenDeleted becomes Retain while the operator is away. The EtcdCluster cannot take
// its volumes with it, and nothing has to wait for the operator.
func TestRetainWins(t *testing.T) {
	t.Parallel()
	installPolicy(t)
	f := newFormed(t, 3, deletesVolumes)
	allowed := func(when string, how metav1.DeletionPropagation) {
		t.Helper()
		if err := f.tryDelete(how); err != nil {
			t.Errorf("%s: %v", when, err)
		}
	}
	f.whenDeleted(v1alpha1.RetentionRetain)
	if err := f.refusedDeletion(); !strings.Contains(err.Error(), "the operator has not acted") {
		t.Errorf("it is refused with: %v", err)
	}
	if f.tryDelete(metav1.DeletePropagationForeground) == nil {
		t.Error("it can be deleted in the foreground")
	}
	allowed("with --cascade=orphan", metav1.DeletePropagationOrphan)
	f.whenDeleted(v1alpha1.RetentionDelete)
	allowed("with Delete", metav1.DeletePropagationBackground)

	// The operator's cache does not show yet what it owns.
	f.whenDeleted(v1alpha1.RetentionRetain)
	f.succeeds(action.Retain{})
	allowed("after the operator has acted", metav1.DeletePropagationBackground)
	authority := getAs[corev1.Secret](t, keyIn(f.c, pki.PeerCA.SecretName(f.c.Name)))
	for _, o := range []client.Object{f.claim(0), f.claim(1), f.claim(2), authority} {
		if len(o.GetOwnerReferences()) > 0 {
			promise.Broken(t, "%s still goes with the EtcdCluster", o.GetName())
		}
	}

	// The operator has said that it would own them, and never did.
	f.whenDeleted(v1alpha1.RetentionDelete)
	f.succeeds(action.MarkVolumes{ClusterID: clusterID})
	f.whenDeleted(v1alpha1.RetentionRetain)
	_ = f.refusedDeletion()
	f.settle(t, f.c)
	allowed("with nothing to give up", metav1.DeletePropagationBackground)
}

// TestRetainHoldsUpNoNamespace: its volumes go anyway.
func TestRetainHoldsUpNoNamespace(t *testing.T) {
	t.Parallel()
	installPolicy(t)
	f := newFormed(t, 1, deletesVolumes)
	f.whenDeleted(v1alpha1.RetentionRetain)
	_ = f.refusedDeletion()
	remove(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: f.c.Namespace}})
	eventually(t, 20*time.Second, func() error {
		return apiServer.DeleteAllOf(t.Context(), &v1alpha1.EtcdCluster{}, client.InNamespace(f.c.Namespace)) // as Kubernetes does
	})
}

// TestOldVolumesFollowWhenDeleted: also where it was changed after the restore.
func TestOldVolumesFollowWhenDeleted(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 1, nil)
	old := f.claim(0)
	present := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: old.Namespace, Name: "data-3-demo-0", Labels: old.Labels, Annotations: old.Annotations}, Spec: old.Spec}
	byHand := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: old.Namespace, Name: "data-2-demo-0", Labels: old.Labels}, Spec: old.Spec}
	create(t, present)
	create(t, byHand)
	old.Annotations = map[string]string{v1alpha1.AnnotationFormed: "c0", v1alpha1.AnnotationSuperseded: "3"}
	update(t, old)
	c := fresh(t, f.c)
	c.Status.Epoch = 3
	updateStatus(t, c)
	set := getAs[appsv1.StatefulSet](t, client.ObjectKeyFromObject(c))
	remove(t, set) // the operator makes one for the new volumes
	for _, policy := range []v1alpha1.RetentionPolicy{v1alpha1.RetentionRetain, v1alpha1.RetentionDelete, v1alpha1.RetentionRetain} {
		f.whenDeleted(policy)
		c = f.settle(t, f.c)
		for _, claim := range []*corev1.PersistentVolumeClaim{present, old, byHand} {
			live := getAs[corev1.PersistentVolumeClaim](t, client.ObjectKeyFromObject(claim))
			if goes := metav1.IsControlledBy(live, c); goes != (policy == v1alpha1.RetentionDelete && claim != byHand) {
				t.Errorf("with %s, %s goes with the EtcdCluster: %t", policy, claim.Name, goes)
			}
		}
	}
}
