//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestHibernate verifies that hibernation stops all pods together and keeps the PVCs and Secrets, and that the same
// cluster wakes up with the same data. Spec changes made during hibernation are applied after the wake-up.
func TestHibernate(t *testing.T) {
	tier.Declare(t, 42*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	keys, before, o := c.writeKeys("before", 20), c.identities(), c.waitForReady()
	hash := c.assertHashesEqual()
	secrets := c.secretUIDs()

	c.update(withHibernated(true))
	c.assertPodsStopTogether()
	c.waitForHibernated()
	if current := c.identities(); !maps.Equal(current.pvcUIDs, before.pvcUIDs) {
		t.Errorf("the PVCs are %v, they were %v", current.pvcUIDs, before.pvcUIDs)
	}
	if current := c.secretUIDs(); !maps.Equal(current, secrets) {
		t.Errorf("the Secrets are %v, they were %v", current, secrets)
	}
	c.update(withHibernated(false))
	after := c.waitForReady()
	if after.Status.ClusterID != o.Status.ClusterID || !maps.Equal(memberIDs(after), before.memberIDs) {
		promise.Broken(t, "the cluster %s with %v woke as %s with %v", o.Status.ClusterID, before.memberIDs, after.Status.ClusterID, memberIDs(after))
	}
	if current := c.assertHashesEqual(); current != hash {
		promise.Broken(t, "the hash of the key space is %x, it was %x", current, hash)
	}

	c.update(withHibernated(true))
	c.waitForHibernated()
	c.scaleTo(1)
	c.waitForHibernated()
	c.update(withHibernated(false))
	c.assertConverged(c.waitForReady())
	keys.verify()
}

func withHibernated(hibernated bool) clusterOption {
	return func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = hibernated }
}

// waitForHibernated waits until the current generation is reported as hibernated and no pod is left. It checks that
// the status reports no quorum and no ready replica.
func (c *cluster) waitForHibernated() {
	c.t.Helper()
	generation := c.object().Generation
	o := c.waitFor("is hibernated", func(o *v1alpha1.EtcdCluster) error {
		if n := len(c.pods()); n > 0 {
			return fmt.Errorf("there are %d pods", n)
		}
		return checkCondition(o, generation, v1alpha1.ConditionReady, metav1.ConditionFalse, "Hibernated")
	})
	if meta.IsStatusConditionTrue(o.Status.Conditions, v1alpha1.ConditionQuorumAvailable) || o.Status.ReadyReplicas != 0 {
		c.t.Errorf("the hibernated cluster reports %s, %d ready", formatConditions(o.Status.Conditions), o.Status.ReadyReplicas)
	}
}

// assertPodsStopTogether waits until every pod is being deleted, and checks that the deletions are at most two seconds
// apart.
func (c *cluster) assertPodsStopTogether() {
	c.t.Helper()
	deletedAt, podNames := map[string]time.Time{}, slices.Sorted(maps.Keys(c.pods()))
	eventually(c.t, longTimeout, "all pods terminate", func(context.Context) error {
		live := c.pods()
		for _, name := range podNames {
			if p, exists := live[name]; (!exists || p.DeletionTimestamp != nil) && deletedAt[name].IsZero() {
				deletedAt[name] = time.Now()
			}
		}
		if len(deletedAt) < len(podNames) {
			return fmt.Errorf("of %v only %v do", podNames, slices.Sorted(maps.Keys(deletedAt)))
		}
		return nil
	})
	times := slices.SortedFunc(maps.Values(deletedAt), time.Time.Compare)
	if interval := times[len(times)-1].Sub(times[0]); interval > 2*time.Second {
		c.t.Errorf("the pods were deleted %s apart", interval)
	}
}

// secretUIDs returns the UIDs of the Secrets in the cluster's namespace by name.
func (c *cluster) secretUIDs() map[string]string {
	c.t.Helper()
	list := &corev1.SecretList{}
	if err := testEnv.List(callContext(c.t), list, inNamespace(c.namespace)); err != nil {
		c.t.Fatal(err)
	}
	uids := map[string]string{}
	for _, s := range list.Items {
		uids[s.Name] = string(s.UID)
	}
	return uids
}
