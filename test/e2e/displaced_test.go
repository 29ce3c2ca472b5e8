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
	"github.com/quorate/quorate/test/tier"
)

// TestWakeDisplaced verifies that a cluster regains quorum by itself when a PVC is deleted during hibernation and the
// new pod occupies the node that another member's volume is bound to. All nodes are cordoned during the wake-up, so
// that the test can bind that pod before the scheduler binds any.
func TestWakeDisplaced(t *testing.T) {
	tier.Declare(t, 13*tier.Seconds)
	c := newNamespace(t).createReadyCluster("demo", 3)
	keys, before, contestedNode := c.writeKeys("before", 20), c.identities(), c.pod(c.memberName(1)).Spec.NodeName
	c.update(withHibernated(true))
	c.waitForHibernated()
	oldPVC := &corev1.PersistentVolumeClaim{}
	c.read(c.pvcName(0), oldPVC)
	c.deletePVC(oldPVC.Name)
	c.waitForDeletion(oldPVC)

	nodes := &corev1.NodeList{}
	must(t, testEnv.List(callContext(t), nodes, workerNodes))
	for _, n := range nodes.Items {
		kubectl(t, "cordon", n.Name)
		t.Cleanup(func() { kubectl(t, "uncordon", n.Name) })
	}
	c.update(withHibernated(false))
	misplacedPVC := c.bindPodToNode(0, contestedNode)
	for _, n := range nodes.Items {
		kubectl(t, "uncordon", n.Name)
	}

	c.waitForDeletion(misplacedPVC)
	o := c.waitFor("has a new demo-0", func(o *v1alpha1.EtcdCluster) error {
		if id := memberIDs(o)[c.memberName(0)]; id == before.memberIDs[c.memberName(0)] {
			return fmt.Errorf("its ID is still %s", id)
		}
		return checkReady(o)
	})
	current := c.identities()
	for _, i := range []int{1, 2} {
		if name := c.memberName(i); memberIDs(o)[name] != before.memberIDs[name] || current.pvcUIDs[c.pvcName(i)] != before.pvcUIDs[c.pvcName(i)] {
			promise.Broken(t, "%s, which had its data, was replaced", name)
		}
	}
	c.waitForSpread()
	keys.verify()
}

// bindPodToNode assigns a pod and its new PVC to a node, as the scheduler would, and returns the PVC.
func (c *cluster) bindPodToNode(ordinal int, node string) *corev1.PersistentVolumeClaim {
	c.t.Helper()
	pod, pvc := &corev1.Pod{}, &corev1.PersistentVolumeClaim{}
	eventually(c.t, mediumTimeout, "the new pod exists", func(ctx context.Context) error {
		return testEnv.Get(ctx, c.key(c.memberName(ordinal)), pod)
	})
	updateObject(c.namespace, c.pvcName(ordinal), pvc, func(pvc *corev1.PersistentVolumeClaim) {
		metav1.SetMetaDataAnnotation(&pvc.ObjectMeta, "volume.kubernetes.io/selected-node", node)
	})
	binding := &corev1.Binding{
		Namespace: pod.Namespace, Name: pod.Name,
		Target: corev1.ObjectReference{Kind: "Node", Name: node},
	}
	must(c.t, testEnv.SubResource("binding").Create(callContext(c.t), pod, binding))
	return pvc
}
