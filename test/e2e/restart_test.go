//go:build e2e

package e2e

import (
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestPodDeleted verifies that a follower and the leader keep their member IDs and data when their pods are deleted.
func TestPodDeleted(t *testing.T) {
	tier.Declare(t, 19*tier.Seconds, tier.MainPath)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	before := c.waitForReady()
	keys := c.writeKeys("before", 20)
	follower := c.memberName(0)
	if before.Status.Leader == follower {
		follower = c.memberName(1)
	}
	for _, pod := range []string{follower, before.Status.Leader} {
		c.deletePod(pod)
		after := c.waitForReady()
		if !maps.Equal(memberIDs(before), memberIDs(after)) {
			promise.Broken(t, "after %s was deleted the members are %v, before %v", pod, memberIDs(after), memberIDs(before))
		}
		keys.verifyWith(c.dial(pod))
	}
	if after := c.waitForReady(); after.Status.ClusterID != before.Status.ClusterID {
		promise.Broken(t, "the cluster is %s, it was %s", after.Status.ClusterID, before.Status.ClusterID)
	}
	c.assertHashesEqual()
}

// TestAllPodsDeleted verifies that the cluster recovers without an operator when all its pods are force-deleted at once.
func TestAllPodsDeleted(t *testing.T) {
	tier.Declare(t, 39*tier.Seconds, tier.Promise)
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator()
	c := ns.createReadyCluster("demo", 3, withOperator(op.identity()))
	before := c.waitForReady()
	c.waitForPVCsMarked(before)
	volumes := c.volumeNames()
	keys := c.writeKeys("before", 20)
	op.stop()
	oldUIDs := map[string]types.UID{}
	for name, p := range c.pods() {
		oldUIDs[name] = p.UID
		ns.remove(&corev1.Pod{Name: name}, client.GracePeriodSeconds(0))
	}
	for name, uid := range oldUIDs {
		ns.waitForNewPod(name, uid)
	}
	keys.verify()
	if !maps.Equal(volumes, c.volumeNames()) {
		promise.Broken(t, "the volumes are %v, they were %v", c.volumeNames(), volumes)
	}
	op.start()
	after := c.waitForReady()
	if !maps.Equal(memberIDs(before), memberIDs(after)) || before.Status.ClusterID != after.Status.ClusterID {
		promise.Broken(t, "the cluster is %s with %v, it was %s with %v", after.Status.ClusterID, memberIDs(after), before.Status.ClusterID, memberIDs(before))
	}
	c.assertHashesEqual()
}
