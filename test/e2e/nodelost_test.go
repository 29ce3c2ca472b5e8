//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestNodeRemoved verifies that the leader is replaced on another node under a new ID when its node is removed
// permanently, with its volumes and its Node object.
func TestNodeRemoved(t *testing.T) {
	tier.Declare(t, 95*tier.Seconds, tier.Kubelets)
	c := newNamespace(t).createReadyCluster("demo", 3, withNodeSharing)
	v := c.chooseVictim()
	before := c.identities()
	w := c.startWriter(v.otherNode)
	removeNode(t, v.node)
	start := time.Now()
	c.waitForReplacement(c.ordinal(v.pod), before)
	t.Logf("all voters back after %.1f s", time.Since(start).Seconds())
	w.waitForWrites(50)
	w.verify(c.dial(v.pod))
	c.assertConverged(c.waitForReady())
}

// removeNode removes a node permanently. A new node is added when the test ends.
func removeNode(t *testing.T, node string) {
	t.Helper()
	count := len(listWorkerNames(t))
	t.Cleanup(func() { growToNodes(t, count) })
	runClusterTool(t, "remove-node", node, "--delete-object")
}

// growToNodes adds worker nodes with Quorate's images until there are count of them.
func growToNodes(t *testing.T, count int) {
	t.Helper()
	runClusterTool(t, "up", "--nodes", fmt.Sprint(count))
	images, err := filepath.Glob(testEnv.repoPath(".images", "*.tar"))
	if err != nil || len(images) == 0 {
		t.Errorf("no images to load into the new node (%v)", err)
		return
	}
	runClusterTool(t, append([]string{"load"}, images...)...)
	waitForNodesReady(t)
}

func runClusterTool(t *testing.T, args ...string) {
	t.Helper()
	runCommand(t, testEnv.toolPath("quorate-cluster"), append([]string{"--state", testEnv.stateDir()}, args...)...)
}

func (c *cluster) ordinal(member string) int {
	c.t.Helper()
	i := slices.Index(c.memberNames(), member)
	if i < 0 {
		c.t.Fatalf("%s is no member", member)
	}
	return i
}

// TestUnreachableIsNotDead verifies that a partitioned leader is not replaced automatically. The other members keep
// accepting writes, and the condition names the annotation that declares the member lost. When the partition heals,
// the member catches up under its old ID. When it is declared lost, it is removed and returns under a new ID.
func TestUnreachableIsNotDead(t *testing.T) {
	tier.Declare(t, 117*tier.Seconds, tier.Promise, tier.Kubelets)
	c := newNamespace(t).createReadyCluster("demo", 3)
	v := c.chooseVictim()
	before := c.identities()
	w := c.startWriter(v.otherNode)
	heal := disruptNode(t, v.node, "cut", "heal")
	w.waitForWrites(100)
	replaceAnnotation := v1alpha1.AnnotationReplace + "=" + before.memberIDs[v.pod]
	c.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "", v.pod, replaceAnnotation)
	c.waitForFailover(v)
	c.waitForCondition(v1alpha1.ConditionQuorumAvailable, metav1.ConditionTrue, "")
	w.waitForWrites(100)
	c.assertUnchanged(before)
	heal()
	c.waitForReady()
	c.assertUnchanged(before)
	w.verify(c.dial(v.pod))

	heal = disruptNode(t, v.node, "cut", "heal")
	c.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "", v.pod, replaceAnnotation)
	kubectl(t, "-n", c.namespace.name, "annotate", "etcd", c.name, replaceAnnotation)
	c.waitFor("has removed the member that was declared lost", func(o *v1alpha1.EtcdCluster) error {
		if slices.Contains(slices.Collect(maps.Values(memberIDs(o))), before.memberIDs[v.pod]) {
			return fmt.Errorf("members %v", memberIDs(o))
		}
		return nil
	})
	heal()
	c.waitForReplacement(c.ordinal(v.pod), before)
	c.assertConverged(c.waitForReady())
}

// assertUnchanged checks that no member was replaced, restarted or removed.
func (c *cluster) assertUnchanged(before identities) {
	c.t.Helper()
	c.assertUnchangedExcept(-1, before)
}

// TestQuorumLost verifies that the cluster reports the loss of quorum when two of three nodes lose power, and that the
// operator deletes, removes and restarts nothing until they return.
func TestQuorumLost(t *testing.T) {
	tier.Declare(t, 50*tier.Seconds, tier.Kubelets)
	c := newNamespace(t).createReadyCluster("demo", 3)
	keys := c.writeKeys("before", 20)
	before := c.identities()
	survivingNode := operatorNode(t)
	var lostNodes []string
	for _, p := range c.pods() {
		if p.Spec.NodeName != survivingNode {
			lostNodes = append(lostNodes, p.Spec.NodeName)
		}
	}
	if len(lostNodes) != 2 {
		t.Fatalf("beside %s the members run on %v", survivingNode, lostNodes)
	}
	startNodes := disruptNodes(t, lostNodes, "stop-node", "start-node")
	waitForNodesNotReady(t, lostNodes)
	o := c.waitForStalled("QuorumLost")
	t.Logf("conditions: %s", formatConditions(o.Status.Conditions))
	c.waitForCondition(v1alpha1.ConditionQuorumAvailable, metav1.ConditionFalse, "QuorumLost")
	c.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "QuorumLost")
	restarts := c.restartCountOnNode(survivingNode)
	c.backUpWithoutQuorum()
	startNodes()
	c.waitForReady()
	c.assertUnchanged(before)
	if current := c.restartCountOnNode(survivingNode); current != restarts {
		t.Errorf("the member on %s was restarted", survivingNode)
	}
	keys.verify()
	c.assertConverged(c.waitForReady())
}

// backUpWithoutQuorum checks that a backup waits for quorum, and saves one member's data once spec.withoutQuorum is set.
func (c *cluster) backUpWithoutQuorum() {
	c.t.Helper()
	c.create(newBackupPVC(), newPVCStore())
	b := c.createBackup("survivor", pvcStore)
	eventually(c.t, mediumTimeout, "the backup waits for a quorum", func(context.Context) error {
		got := &v1alpha1.EtcdBackup{}
		b.read(b.name, got)
		if text := formatConditions(got.Status.Conditions); !strings.Contains(text, "spec.withoutQuorum") {
			return fmt.Errorf("%s", text)
		}
		return nil
	})
	kubectl(c.t, "-n", c.namespace.name, "patch", "etcdbackup", b.name, "--type=merge", "-p", `{"spec":{"withoutQuorum":true}}`)
	if got := b.waitForComplete(); got.Status.Revision < 21 {
		c.t.Errorf("the backup has revision %d, and 20 keys were written", got.Status.Revision)
	}
}

// operatorNode returns the node on which the shared operator runs.
func operatorNode(t *testing.T) string {
	t.Helper()
	list := &corev1.PodList{}
	if err := testEnv.List(callContext(t), list, client.InNamespace(systemNamespace)); err != nil {
		t.Fatal(err)
	}
	for _, p := range list.Items {
		if strings.HasPrefix(p.Name, operatorName) && checkPodReady(&p) == nil {
			return p.Spec.NodeName
		}
	}
	t.Fatal("no operator is ready")
	return ""
}

// restartCountOnNode returns the total container restart count of the members on a node.
func (c *cluster) restartCountOnNode(node string) (n int32) {
	c.t.Helper()
	for _, p := range c.pods() {
		for _, s := range p.Status.ContainerStatuses {
			if p.Spec.NodeName == node {
				n += s.RestartCount
			}
		}
	}
	return n
}
