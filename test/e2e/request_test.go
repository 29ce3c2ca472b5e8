//go:build e2e

package e2e

import (
	"errors"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestRolloutRestart verifies that `kubectl rollout restart` and `kubectl quorate restart` each restart every member
// once, the leader last, without a failed write. Removing the requests restarts nothing.
func TestRolloutRestart(t *testing.T) {
	tier.Declare(t, 71*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	c.moveLeader(c.memberName(2)) // this member would restart first by ordinal
	before := c.identities()
	l := c.startLoad(lightLoad)
	l.startPhase("rollout")
	kubectl(t, "-n", c.namespace.name, "rollout", "restart", "statefulset", "demo")
	c.waitFor("the rollout has started", func(*v1alpha1.EtcdCluster) error {
		if c.countRestarted(before) == 0 {
			return errors.New("no member has restarted")
		}
		return nil
	})
	leader := c.waitForReady().Status.Leader
	c.assertRolledOut(before, c.memberName(2))
	c.waitForEvent("RecordRestart", "kubectl.kubernetes.io/restartedAt")

	before = c.identities()
	assertContains(t, c.runPlugin("restart", "demo", "--yes"), "RollingOut", "all members have restarted")
	c.assertRolledOut(before, leader)
	l.waitForWrites(20)
	l.stopAndVerify()

	before = c.identities()
	kubectl(t, "-n", c.namespace.name, "patch", "statefulset", "demo",
		"-p", `{"spec":{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":null}}}}}`)
	c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.Update.RestartAfter = nil })
	if n := c.waitForReady().Status.Record.Restart.Number; n != 2 {
		t.Errorf("two requests caused %d restarts", n)
	}
	c.assertUnchanged(before)
}

// TestRequestedMaintenance verifies move-leader, and defrag while automatic defragmentation is off.
func TestRequestedMaintenance(t *testing.T) {
	tier.Declare(t, 20*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3, func(o *v1alpha1.EtcdCluster) { o.Spec.Maintenance.Defragmentation.Policy = v1alpha1.DefragmentWhenFull })
	keys, before, leader := c.writeKeys("before", 20), c.identities(), c.memberName(2)
	if c.waitForReady().Status.Leader == leader {
		leader = c.memberName(1)
	}
	assertContains(t, c.runPlugin("move-leader", "demo", leader), leader+" is the leader")
	assertContains(t, c.runPlugin("defrag", "demo"), "Defragmented demo-0: ", "Defragmented demo-1: ", "Defragmented demo-2: ")
	c.waitForEvent("Defragment", leader)
	if order := c.defragmentationOrder(); len(order) != 3 || order[2] != leader {
		t.Errorf("the defragmentation order was %v, and %s was the leader", order, leader)
	}
	c.waitForReady()
	c.assertUnchanged(before)
	keys.verify()
}
