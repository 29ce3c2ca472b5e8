//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestScaledByHand: somebody scales the StatefulSet, as tools do that save money at night. The
// members that were stopped start again on their volumes, with a quorum and without.
func TestScaledByHand(t *testing.T) {
	t.Parallel()
	c := newSpace(t).readyEtcd("demo", 3)
	keys, before, w := c.write("before", 20), c.identities(), c.writer("")
	for _, replicas := range []string{"1", "0", "2"} {
		last := c.member(2)
		old := c.pods()[last].UID
		kubectl(t, "-n", c.space.name, "scale", "statefulset", c.name, "--replicas="+replicas)
		c.awaitPod(last, "is another", func(p *corev1.Pod) error {
			if p.UID == old {
				return errors.New("it is still the old one")
			}
			return nil
		})
		o := c.waitReady()
		for name, id := range memberIDs(o) {
			if id != before.ids[name] {
				t.Errorf("scaled to %s, %s is %s and was %s", replicas, name, id, before.ids[name])
			}
		}
	}
	w.progress(20)
	w.verify(c.client())
	keys.verify()
	c.settled(c.waitReady())
}

// TestUnlabelled: somebody takes its labels off a member's pod. Its StatefulSet lets go of it, and
// cannot make another of its name. It gets them back, and runs on.
func TestUnlabelled(t *testing.T) {
	t.Parallel()
	c := newSpace(t).readyEtcd("demo", 1)
	keys, name := c.write("before", 20), c.member(0)
	old := c.pods()[name].UID
	kubectl(t, "-n", c.space.name, "label", "pod", string(name), v1alpha1.LabelCluster+"-")
	c.awaitPod(name, "is found again", func(p *corev1.Pod) error {
		if p.UID != old || p.Labels[v1alpha1.LabelCluster] != c.name || metav1.GetControllerOf(p) == nil {
			return fmt.Errorf("pod %s has labels %v and owners %v", p.UID, p.Labels, p.OwnerReferences)
		}
		return nil
	})
	keys.verify()
	c.settled(c.waitReady())
}
