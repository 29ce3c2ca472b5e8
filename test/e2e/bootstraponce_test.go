//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestBootstrappedOnce verifies that a cluster is not bootstrapped again when its EtcdCluster is deleted, one volume
// is lost, and the same manifest is reapplied. The remaining volumes resume the cluster, and the empty one joins as a
// new member.
func TestBootstrappedOnce(t *testing.T) {
	tier.Declare(t, 31*tier.Seconds, tier.Promise)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 3)
	before := c.waitForReady()
	c.waitForPVCsMarked(before)
	keys := c.writeKeys("before", 20)
	c.delete()
	pvc := &corev1.PersistentVolumeClaim{}
	ns.read(c.pvcName(1), pvc)
	ns.remove(pvc)
	ns.waitForDeletion(pvc)
	after := ns.createReadyCluster("demo", 3).waitForReady()
	if after.Status.ClusterID != before.Status.ClusterID {
		promise.Broken(t, "the cluster is %s, it was %s", after.Status.ClusterID, before.Status.ClusterID)
	}
	oldIDs, newIDs := memberIDs(before), memberIDs(after)
	for i, m := range c.memberNames() {
		if replaced := oldIDs[m] != newIDs[m]; replaced != (i == 1) {
			promise.Broken(t, "%s is %s, it was %s", m, newIDs[m], oldIDs[m])
		}
	}
	c.assertConverged(after)
	keys.verify()
}

// delete deletes the EtcdCluster and waits until its pods are deleted.
func (c *cluster) delete() {
	c.t.Helper()
	o := c.object()
	c.remove(o)
	c.waitForDeletion(o)
	eventually(c.t, longTimeout, "the pods are gone", func(context.Context) error {
		if n := len(c.pods()); n > 0 {
			return fmt.Errorf("there are %d", n)
		}
		return nil
	})
}
