//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestScaleWhileDown verifies that no member is added while one is down, and that the condition names that member. If
// a scale-in would remove it anyway, it is removed first, so that the remaining members keep quorum.
func TestScaleWhileDown(t *testing.T) {
	tier.Declare(t, 15*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	keys, before := c.writeKeys("before", 20), c.identities()
	downMember := c.memberName(1)
	release := c.stopMember(1)

	c.scaleTo(5)
	generation := c.object().Generation
	c.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "", downMember)
	c.waitFor("has a quorum without "+downMember, func(o *v1alpha1.EtcdCluster) error {
		if o.Status.Quorum != "2/3" {
			return fmt.Errorf("quorum %s", o.Status.Quorum)
		}
		return checkCondition(o, generation, v1alpha1.ConditionQuorumAvailable, metav1.ConditionTrue, string(reason.QuorumHealthy))
	})
	if voters := c.voters(c.dial(c.memberName(0))); len(voters) != 3 {
		t.Errorf("with %s down the voters are %v", downMember, voters)
	}

	c.scaleTo(1)
	c.waitFor("continues without "+downMember, func(o *v1alpha1.EtcdCluster) error {
		if n := voterCount(o); n == 3 || o.Status.Quorum != fmt.Sprintf("%d/%d", n, n) {
			return fmt.Errorf("quorum %s of %d", o.Status.Quorum, n)
		}
		return nil
	})
	release()
	o := c.waitForReady()
	if current := memberIDs(o)[c.memberName(0)]; current != before.memberIDs[c.memberName(0)] {
		promise.Broken(t, "%s is %s, it was %s", c.memberName(0), current, before.memberIDs[c.memberName(0)])
	}
	c.assertConverged(o)
	keys.verify()
}
