//go:build e2e

package e2e

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestMissingMemberImage verifies that clusters keep working under an operator whose member image does not exist.
func TestMissingMemberImage(t *testing.T) {
	tier.Declare(t, 40*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator()
	ns.create(newBackupPVC(), newPVCStore())
	c, sleeping := ns.createCluster("demo", 1, withOperator(op.identity())), ns.createReadyCluster("sleeping", 1, withOperator(op.identity()))
	c.waitForReady()
	c.waitForCurrentAgents()
	keys, sleepingKeys, before := c.writeKeys("before", 20), sleeping.writeKeys("before", 20), c.identities()
	sleeping.update(withHibernated(true))
	sleeping.waitForHibernated()

	const missing = "127.0.0.1:1/member:missing-" // A pull fails at once, without DNS.
	op.stop()
	op.configure(withFlag("--member-image=" + missing + "{version}"))
	op.start()
	for _, target := range []*cluster{c, sleeping} {
		target.waitForOutdatedAgents(reason.MemberImageUnusable, missing+etcdVersion, "cannot be pulled")
	}
	c.waitForReady()
	c.assertUnchanged(before)

	c.deletePod(c.memberName(0))
	c.waitForReady()
	keys.verify()

	sleeping.update(withHibernated(false))
	sleeping.waitForReady()
	sleepingKeys.verify()

	backup := c.createBackup("verified", pvcStore, verifyByRestore).waitForComplete()
	c.createRestore("verified", "back").waitForComplete() // This deletes the StatefulSet and the pod.
	c.waitForReady()
	c.assertRestored(keys, backup.Status.Revision)
	c.waitForOutdatedAgents(reason.MemberImageUnusable, missing+etcdVersion)
}

// waitForOutdatedAgents waits until MembersUpToDate is False with the reason, and a message that contains every phrase.
func (c *cluster) waitForOutdatedAgents(why reason.Reason, phrases ...string) {
	c.t.Helper()
	c.waitForCondition(v1alpha1.ConditionMembersUpToDate, metav1.ConditionFalse, string(why), phrases...)
}

func (c *cluster) waitForCurrentAgents() {
	c.t.Helper()
	c.waitForCondition(v1alpha1.ConditionMembersUpToDate, metav1.ConditionTrue, string(reason.AgentsCurrent))
}
