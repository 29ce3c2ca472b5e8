//go:build e2e

package e2e

import (
	"testing"

	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestAdopt verifies that an EtcdCluster that is deleted and re-created with fewer or more replicas adopts the
// existing etcd cluster, and then scales it to the new size.
func TestAdopt(t *testing.T) {
	tier.Declare(t, 43*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 3)
	before := c.waitForReady()
	c.waitForPVCsMarked(before)
	keys := c.writeKeys("before", 20)
	for _, n := range []int32{1, 3} {
		c.delete()
		after := ns.createReadyCluster("demo", n).waitForReady()
		if after.Status.ClusterID != before.Status.ClusterID {
			promise.Broken(t, "applied with %d replicas the cluster is %s, it was %s", n, after.Status.ClusterID, before.Status.ClusterID)
		}
		if id := memberIDs(after)[c.memberName(0)]; id != memberIDs(before)[c.memberName(0)] {
			promise.Broken(t, "%s is %s, it was %s", c.memberName(0), id, memberIDs(before)[c.memberName(0)])
		}
		c.assertConverged(after)
		keys.verify()
	}
}
