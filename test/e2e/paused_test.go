//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestPaused verifies that the operator does not create, repair or scale a paused cluster but keeps its status
// accurate, and does the pending work after the pause.
func TestPaused(t *testing.T) {
	tier.Declare(t, 36*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createCluster("demo", 1, withPaused(true))
	c.waitForPaused()
	if err := testEnv.Get(callContext(t), ns.key("demo"), &appsv1.StatefulSet{}); !apierrors.IsNotFound(err) {
		t.Errorf("a paused cluster was created (%v)", err)
	}
	c.update(withPaused(false))
	c.waitForReady()

	c.update(withPaused(true))
	c.waitForPaused()
	ns.remove(&corev1.Service{Name: "demo-client"})
	c.scaleTo(3)
	// Once the status reports this new generation, the operator has reconciled after the deletion.
	c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.Storage.WhenDeleted = v1alpha1.RetentionDelete })
	c.waitForPaused()
	if err := testEnv.Get(callContext(t), ns.key("demo-client"), &corev1.Service{}); !apierrors.IsNotFound(err) {
		t.Errorf("a paused cluster was repaired (%v)", err)
	}
	if n := len(c.pods()); n != 1 {
		t.Errorf("while paused there are %d pods", n)
	}
	// On a busy machine, one observation may miss the member, so wait for the next one.
	c.waitFor("says that 1 of 3 members serves, and that it is not stalled", func(o *v1alpha1.EtcdCluster) error {
		conditions := o.Status.Conditions
		if o.Status.Quorum != "1/1" || meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionReady) ||
			!meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionQuorumAvailable) ||
			meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionStalled) {
			return fmt.Errorf("quorum %s; %s", o.Status.Quorum, formatConditions(conditions))
		}
		return nil
	})
	c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.Paused = false })
	c.assertConverged(c.waitForReady())
	ns.read("demo-client", &corev1.Service{})

	// A change to Retain takes effect even while paused, because a deletion may follow immediately.
	c.update(withPaused(true), func(o *v1alpha1.EtcdCluster) { o.Spec.Storage.WhenDeleted = v1alpha1.RetentionRetain })
	c.waitForPaused()
	c.delete()
	for ordinal := range 3 {
		pvc := &corev1.PersistentVolumeClaim{}
		ns.read(c.pvcName(ordinal), pvc)
		if pvc.DeletionTimestamp != nil || len(pvc.OwnerReferences) > 0 {
			promise.Broken(t, "PVC %s is deleted with a paused EtcdCluster that retains its volumes: %v", pvc.Name, pvc.OwnerReferences)
		}
	}
}

func withPaused(paused bool) clusterOption {
	return func(c *v1alpha1.EtcdCluster) { c.Spec.Paused = paused }
}

// waitForPaused waits until the status reports the current generation as paused.
func (c *cluster) waitForPaused() *v1alpha1.EtcdCluster {
	c.t.Helper()
	generation := c.object().Generation
	return c.waitFor("is paused", func(o *v1alpha1.EtcdCluster) error {
		return checkCondition(o, generation, v1alpha1.ConditionProgressing, metav1.ConditionFalse, string(reason.Paused))
	})
}
