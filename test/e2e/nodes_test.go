//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// workerNodes selects all nodes except the control plane node, on which members cannot run.
var workerNodes = client.MatchingLabelsSelector{Selector: newWorkerSelector()}

func newWorkerSelector() labels.Selector {
	requirement, err := labels.NewRequirement("node-role.kubernetes.io/control-plane", selection.DoesNotExist, nil)
	if err != nil {
		panic(err)
	}
	return labels.NewSelector().Add(*requirement)
}

// disruptNode runs the quorate-cluster subcommand disruptVerb on a node. The returned function runs repairVerb; it is
// also called when the test ends.
func disruptNode(t *testing.T, node, disruptVerb, repairVerb string) (repair func()) {
	t.Helper()
	return disruptNodes(t, []string{node}, disruptVerb, repairVerb)
}

func disruptNodes(t *testing.T, nodes []string, disruptVerb, repairVerb string) (repair func()) {
	t.Helper()
	runOnNodes := func(verb string) {
		for _, node := range nodes {
			runClusterTool(t, verb, node)
		}
	}
	isRepaired := false
	repair = func() {
		if !isRepaired {
			isRepaired = true
			runOnNodes(repairVerb)
			waitForNodesReady(t)
		}
	}
	t.Cleanup(repair)
	runOnNodes(disruptVerb)
	return repair
}

// victim is the member whose node a test disrupts. otherNode is the node of another member.
type victim struct{ pod, node, otherNode string }

// chooseVictim picks a member whose node does not run the operator. It makes that member the leader, because losing
// the leader is the worst case.
func (c *cluster) chooseVictim() victim {
	c.t.Helper()
	operatorNodes := map[string]bool{}
	list := &corev1.PodList{}
	if err := testEnv.List(callContext(c.t), list, client.InNamespace(systemNamespace)); err != nil {
		c.t.Fatal(err)
	}
	for _, p := range list.Items {
		operatorNodes[p.Spec.NodeName] = true
	}
	var v victim
	for name, p := range c.pods() {
		if v.pod == "" && !operatorNodes[p.Spec.NodeName] {
			v.pod, v.node = name, p.Spec.NodeName
		} else {
			v.otherNode = p.Spec.NodeName
		}
	}
	if v.pod == "" || v.otherNode == "" {
		c.t.Fatalf("no member runs on a node without an operator: %v", operatorNodes)
	}
	c.moveLeader(v.pod)
	return v
}

// moveLeader transfers leadership to a member and waits until the status reports it.
func (c *cluster) moveLeader(member string) {
	c.t.Helper()
	if c.waitForReady().Status.Leader == member {
		return
	}
	c.moveLeaderInEtcd(member) // It retries, because the leader postpones the transfer while DNS is down after an earlier test.
	c.requeueStatefulSet()     // also triggers the operator, which polls a cluster in steady state only every ten seconds
	c.waitFor("is led by "+member, func(o *v1alpha1.EtcdCluster) error {
		if o.Status.Leader != member {
			return fmt.Errorf("%q leads", o.Status.Leader)
		}
		return nil
	})
}

// waitForFailover waits until the status reports a quorum and a leader without the victim.
func (c *cluster) waitForFailover(v victim) *v1alpha1.EtcdCluster {
	c.t.Helper()
	return c.waitFor("continues without "+v.pod, func(o *v1alpha1.EtcdCluster) error {
		if o.Status.Quorum != "2/3" || o.Status.Leader == v.pod || o.Status.Leader == "" {
			return fmt.Errorf("quorum %q, led by %q", o.Status.Quorum, o.Status.Leader)
		}
		for _, m := range o.Status.Members {
			if m.Name == v.pod && (m.Ready || m.Message == "") {
				return fmt.Errorf("member %+v", m)
			}
		}
		return nil
	})
}

// TestNodeStopped verifies that the cluster keeps serving and reports the missing node when the leader's node loses
// power. The member returns with the same ID and volume.
func TestNodeStopped(t *testing.T) {
	tier.Declare(t, 35*tier.Seconds, tier.Kubelets)
	c := newNamespace(t).createReadyCluster("demo", 3)
	before := c.waitForReady()
	volumes := c.volumeNames()
	v := c.chooseVictim()
	w := c.startWriter(v.otherNode)
	startNode := disruptNode(t, v.node, "stop-node", "start-node")
	w.waitForWrites(100)
	c.waitForFailover(v)
	c.waitForStalled("NodeNotReady", v.pod, v.node)
	startNode()
	after := c.waitForReady()
	if !maps.Equal(memberIDs(before), memberIDs(after)) || !maps.Equal(volumes, c.volumeNames()) {
		promise.Broken(t, "the members are %v on %v, they were %v on %v", memberIDs(after), c.volumeNames(), memberIDs(before), volumes)
	}
	w.verify(c.dial(v.pod))
	c.assertHashesEqual()
}

// waitForNodesReady waits until every worker node is ready and has no taint.
func waitForNodesReady(t testing.TB) {
	t.Helper()
	eventually(t, longTimeout, "all nodes are ready", func(ctx context.Context) error {
		list := &corev1.NodeList{}
		if err := testEnv.List(ctx, list, workerNodes); err != nil {
			return err
		}
		for _, n := range list.Items {
			if len(n.Spec.Taints) > 0 {
				return fmt.Errorf("%s has the taints %v", n.Name, n.Spec.Taints)
			}
			if !isNodeReady(n) {
				return errors.New(n.Name + " is not ready")
			}
		}
		return nil
	})
}

// waitForNodesNotReady waits until the nodes are not ready and tainted. Until then, Kubernetes still schedules pods on
// them.
func waitForNodesNotReady(t testing.TB, names []string) {
	t.Helper()
	eventually(t, mediumTimeout, fmt.Sprintf("%v are not ready", names), func(ctx context.Context) error {
		for _, name := range names {
			n := corev1.Node{}
			if err := testEnv.Get(ctx, client.ObjectKey{Name: name}, &n); err != nil {
				return err
			}
			if isNodeReady(n) || len(n.Spec.Taints) == 0 {
				return fmt.Errorf("%s is ready, or not tainted yet", name)
			}
		}
		return nil
	})
}

func isNodeReady(n corev1.Node) bool {
	for _, c := range n.Status.Conditions {
		if c.Type == corev1.NodeReady {
			return c.Status == corev1.ConditionTrue
		}
	}
	return false
}
