//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
)

// TestWakeDisplaced: a claim is deleted while the cluster sleeps, and its new pod takes the node that
// another member's volume is bound to. The cluster gets its quorum back by itself. All nodes are
// cordoned while it wakes, so that the test can place that pod before the scheduler places any.
func TestWakeDisplaced(t *testing.T) {
	c := newSpace(t).readyEtcd("demo", 3)
	keys, before, taken := c.write("before", 20), c.identities(), c.pod(c.member(1)).Spec.NodeName
	c.change(hibernated(true))
	c.asleep()
	old := &corev1.PersistentVolumeClaim{}
	c.read(c.claim(0), old)
	c.remove(old)
	c.gone(old)

	nodes := &corev1.NodeList{}
	must(t, world.List(bounded(t), nodes, ordinary))
	for _, n := range nodes.Items {
		kubectl(t, "cordon", n.Name)
		t.Cleanup(func() { kubectl(t, "uncordon", n.Name) })
	}
	c.change(hibernated(false))
	misplaced := c.place(0, taken)
	for _, n := range nodes.Items {
		kubectl(t, "uncordon", n.Name)
	}

	c.gone(misplaced)
	o := c.await("has a new demo-0", func(o *v1alpha1.EtcdCluster) error {
		if id := memberIDs(o)[c.member(0)]; id == before.ids[c.member(0)] {
			return fmt.Errorf("its ID is still %s", id)
		}
		return ready(o)
	})
	now := c.identities()
	for _, i := range []int{1, 2} {
		if name := c.member(i); memberIDs(o)[name] != before.ids[name] || now.claims[c.claim(i)] != before.claims[c.claim(i)] {
			promise.Broken(t, "%s, which had its data, was replaced", name)
		}
	}
	c.apart()
	keys.verify()
}

// place does the scheduler's work for a pod with a new claim, and returns the claim.
func (c *cluster) place(ordinal int, node string) *corev1.PersistentVolumeClaim {
	c.t.Helper()
	pod, claim := &corev1.Pod{}, &corev1.PersistentVolumeClaim{}
	eventually(c.t, medium, "the new pod exists", func(ctx context.Context) error {
		return world.Get(ctx, c.key(c.member(ordinal)), pod)
	})
	modify(c.space, c.claim(ordinal), claim, func(claim *corev1.PersistentVolumeClaim) {
		metav1.SetMetaDataAnnotation(&claim.ObjectMeta, "volume.kubernetes.io/selected-node", node)
	})
	binding := &corev1.Binding{
		ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name},
		Target:     corev1.ObjectReference{Kind: "Node", Name: node},
	}
	must(c.t, world.SubResource("binding").Create(bounded(c.t), pod, binding))
	return claim
}
