//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
)

// TestOperatorUpgrade verifies that an operator that renders member pods differently updates the pod template but
// restarts no member. A member gets the new template when it restarts for another reason.
func TestOperatorUpgrade(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator()
	c := ns.createReadyCluster("demo", 3, withOperator(op.identity()))
	keys := c.writeKeys("before", 20)
	before := c.identities()
	op.stop()
	op.configure(withImage(faultsImage), withFlag("--member-image=mirror.example/member:{version}"))
	op.start()
	eventually(t, longTimeout, "the template is updated", func(context.Context) error {
		sts := &appsv1.StatefulSet{}
		c.read(c.name, sts)
		if image := sts.Spec.Template.Spec.Containers[0].Image; image != "mirror.example/member:"+etcdVersion {
			return fmt.Errorf("its image is %s", image)
		}
		return nil
	})
	c.assertConverged(c.waitForReady())
	c.scaleTo(1) // make the new operator take actions
	c.waitForReady()
	if p := c.pods()[c.memberName(0)]; p.UID != before.podUIDs[c.memberName(0)] || p.Status.ContainerStatuses[0].RestartCount != 0 {
		t.Errorf("the pod is %s, it was %s, and its container restarted %d times",
			p.UID, before.podUIDs[c.memberName(0)], p.Status.ContainerStatuses[0].RestartCount)
	}
	keys.verify()
}
