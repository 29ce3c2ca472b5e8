//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestScaledByHand verifies that stopped members restart on their volumes when the StatefulSet is scaled down
// directly, as cost-saving tools do at night. It covers cases with and without a remaining quorum.
func TestScaledByHand(t *testing.T) {
	tier.Declare(t, 36*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	keys, before, w := c.writeKeys("before", 20), c.identities(), c.startWriter("")
	for _, replicas := range []string{"1", "0", "2"} {
		lastMember := c.memberName(2)
		oldUID := c.pods()[lastMember].UID
		kubectl(t, "-n", c.namespace.name, "scale", "statefulset", c.name, "--replicas="+replicas)
		c.waitForPod(lastMember, "is re-created", func(p *corev1.Pod) error {
			if p.UID == oldUID {
				return errors.New("it is still the old one")
			}
			return nil
		})
		o := c.waitForReady()
		for name, id := range memberIDs(o) {
			if id != before.memberIDs[name] {
				t.Errorf("scaled to %s, %s is %s and was %s", replicas, name, id, before.memberIDs[name])
			}
		}
	}
	w.waitForWrites(20)
	w.verify(c.client())
	keys.verify()
	c.assertConverged(c.waitForReady())
}

// TestUnlabelled verifies that the operator restores a label that was removed from a member's pod, without a restart.
// Without the label, the StatefulSet orphans the pod and cannot create another with the same name.
func TestUnlabelled(t *testing.T) {
	tier.Declare(t, 5*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 1)
	keys, name := c.writeKeys("before", 20), c.memberName(0)
	oldUID := c.pods()[name].UID
	kubectl(t, "-n", c.namespace.name, "label", "pod", string(name), v1alpha1.LabelCluster+"-")
	c.waitForPod(name, "is found again", func(p *corev1.Pod) error {
		if p.UID != oldUID || p.Labels[v1alpha1.LabelCluster] != c.name || metav1.GetControllerOf(p) == nil {
			return fmt.Errorf("pod %s has labels %v and owners %v", p.UID, p.Labels, p.OwnerReferences)
		}
		return nil
	})
	keys.verify()
	c.assertConverged(c.waitForReady())
}
