//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestNodePoolSwap verifies a blue-green upgrade with local volumes: all nodes are cordoned and drained, none is
// deleted, and no write fails. Only one node is added. Emptied nodes stand in for the rest of the new pool.
func TestNodePoolSwap(t *testing.T) {
	tier.Declare(t, 160*tier.Seconds, tier.Kubelets)
	oldPool := listWorkerNames(t)
	newNode := addCordonedNode(t)
	c := newNamespace(t).createReadyCluster("demo", 3, func(o *v1alpha1.EtcdCluster) {
		o.Spec.Maintenance.NodeDrain.GracePeriod = &metav1.Duration{Duration: 10 * time.Second}
	})
	nodeOf := func(ordinal int) string { return c.pod(c.memberName(ordinal)).Spec.NodeName }
	before, oldNodes := c.identities(), []string{nodeOf(0), nodeOf(1), nodeOf(2)}
	l := c.startLoad(lightLoad)
	for _, node := range oldPool {
		t.Cleanup(func() { c.uncordon(node) })
		kubectl(t, "cordon", node)
	}

	l.startPhase("all cordoned")
	must(t, c.tryDrain(oldNodes[0], mediumTimeout))
	c.waitForStalled("VolumeOnCordonedNode", "no node can take", "kubectl uncordon "+oldNodes[0])
	if current := c.identities(); !maps.Equal(current.memberIDs, before.memberIDs) || !maps.Equal(current.pvcUIDs, before.pvcUIDs) {
		promise.Broken(t, "a member was replaced while all nodes were cordoned: %v, was %v", current, before)
	}

	l.startPhase("swap")
	c.uncordon(newNode)
	// The PodDisruptionBudget holds each drain until the previous member is a voter again.
	must(t, c.tryDrain(oldNodes[1], longTimeout))
	c.uncordon(oldNodes[0])
	must(t, c.tryDrain(oldNodes[2], longTimeout))
	lastMove := c.identities()
	c.uncordon(oldNodes[1])
	c.waitForReplacement(2, lastMove)

	if got, want := []string{nodeOf(0), nodeOf(1), nodeOf(2)}, []string{newNode, oldNodes[0], oldNodes[1]}; !slices.Equal(got, want) {
		t.Errorf("the members run on %v, want %v", got, want)
	}
	l.waitForWrites(20)
	l.stopAndVerify()
	c.assertConverged(c.waitForReady())
}

// TestDrainOfJoiningMember verifies an upgrade that drains the node of a replacement before it votes. Its new volume stays
// while all nodes are cordoned, and then the member moves again without a person.
func TestDrainOfJoiningMember(t *testing.T) {
	tier.Declare(t, 90*tier.Seconds, tier.Kubelets)
	oldPool := listWorkerNames(t)
	spareNode := addCordonedNode(t)
	c := newNamespace(t).createReadyCluster("demo", 3, func(o *v1alpha1.EtcdCluster) {
		o.Spec.Maintenance.NodeDrain.GracePeriod = &metav1.Duration{Duration: 10 * time.Second}
	})
	member, pvc := c.memberName(0), c.pvcName(0)
	before, firstNode := c.identities(), c.pod(member).Spec.NodeName
	l := c.startLoad(lightLoad)
	for _, node := range oldPool {
		t.Cleanup(func() { c.uncordon(node) })
		kubectl(t, "cordon", node)
	}

	l.startPhase("first drain")
	c.uncordon(spareNode)
	c.drain(firstNode)
	eventually(t, longTimeout, "the PVC of the evicted member is deleted", func(context.Context) error {
		if current := c.pvcs()[pvc]; current.UID == before.pvcUIDs[pvc] && current.DeletionTimestamp == nil {
			return errors.New("it still exists")
		}
		return nil
	})
	c.update(withPaused(true)) // The replacement needs seconds for its volume and its pod, and now cannot become a voter.
	c.waitForPaused()
	c.waitForPod(member, "runs on "+spareNode, func(p *corev1.Pod) error {
		if p.Spec.NodeName != spareNode || p.Status.Phase != corev1.PodRunning {
			return fmt.Errorf("its node is %q", p.Spec.NodeName)
		}
		return nil
	})
	if voters := c.voters(c.client()); len(voters) != 2 {
		t.Fatalf("the pause came too late: the voters are %v", voters)
	}

	l.startPhase("second drain")
	c.drain(spareNode)
	joining := c.identities()
	c.update(withPaused(false))
	c.waitForStalled("VolumeOnCordonedNode", "no node can take", "kubectl uncordon "+spareNode)
	if current := c.pvcs()[pvc]; current.UID != joining.pvcUIDs[pvc] || current.DeletionTimestamp != nil {
		promise.Broken(t, "PVC %s was deleted while all nodes were cordoned", pvc)
	}

	c.uncordon(firstNode)
	c.waitForReplacement(0, joining)
	c.assertUnchangedExcept(0, before)
	if node := c.pod(member).Spec.NodeName; node != firstNode {
		t.Errorf("%s runs on %s, want %s", member, node, firstNode)
	}
	l.waitForWrites(20)
	l.stopAndVerify()
	c.assertConverged(c.waitForReady())
}

// addCordonedNode adds a node, which is removed when the test ends.
func addCordonedNode(t *testing.T) string {
	t.Helper()
	existing := listWorkerNames(t)
	growToNodes(t, len(existing)+1)
	added := slices.DeleteFunc(listWorkerNames(t), func(name string) bool { return slices.Contains(existing, name) })
	if len(added) != 1 {
		t.Fatalf("the new nodes are %v, want one", added)
	}
	t.Cleanup(func() { runClusterTool(t, "remove-node", added[0], "--delete-object") })
	kubectl(t, "cordon", added[0])
	return added[0]
}

func listWorkerNames(t *testing.T) (names []string) {
	t.Helper()
	list := &corev1.NodeList{}
	must(t, testEnv.List(callContext(t), list, workerNodes))
	for _, node := range list.Items {
		names = append(names, node.Name)
	}
	return names
}
