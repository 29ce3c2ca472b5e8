//go:build e2e

package e2e

import (
	"context"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
)

// removeTaintOnCleanup removes a taint that a command adds. It returns a function that does so earlier.
func (i *incident) removeTaintOnCleanup(node, key string) (remove func()) {
	n := &corev1.Node{}
	n.Name = node
	remove = func() {
		updateClusterScoped(i.t, n, func() {
			n.Spec.Taints = slices.DeleteFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == key })
		})
	}
	i.t.Cleanup(remove)
	return remove
}

// runAndDetach runs a command of the plugin that waits for the user's next step, and ends the wait as Ctrl-C would.
func (i *incident) runAndDetach(command string) {
	i.t.Helper()
	i.run("timeout --foreground --signal=INT 20 " + command + " || [[ $? =~ ^(3|124)$ ]]")
}

// closedNode restarts a member whose volume is on a node that admits no new pods.
func (i *incident) closedNode() {
	keys, node := i.startDemo(), i.pod("demo-1").Spec.NodeName
	i.t.Cleanup(func() { i.uncordon(node) })
	kubectl(i.t, "cordon", node)
	i.remove(i.pod("demo-1"))
	uncordon := cure.Follow(i.t, advice.UncordonNode).Reached(i.waitForFirstAdvice(advice.UncordonNode))
	i.run(uncordon.Command())
	uncordon.Cured(i.waitForCure(keys))

	i.removeTaintOnCleanup(node, "dedicated")
	taint := func() {
		kubectl(i.t, "taint", "node", node, "dedicated=other:NoSchedule")
		i.remove(i.pod("demo-1"))
	}
	taint()
	remove := cure.Follow(i.t, advice.RemoveNodeTaint).Reached(i.waitForAdvice(advice.RemoveNodeTaint))
	i.run(remove.Command())
	remove.Cured(i.waitForCure(keys))

	taint()
	tolerate := cure.Follow(i.t, advice.TolerateTaint).Reached(i.waitForFirstAdvice(advice.TolerateTaint))
	i.run(tolerate.Command())
	tolerate.Cured(i.waitForCure(keys))
}

// lostNode switches off the leader's node. There are only as many nodes as members, so the new member must share one.
func (i *incident) lostNode() {
	keys := i.startDemo()
	v, before := i.chooseVictim(), i.identities()
	startNode := disruptNode(i.t, v.node, "stop-node", "start-node")
	removeTaint := i.removeTaintOnCleanup(v.node, corev1.TaintNodeOutOfService)
	i.waitForFirstAdvice(advice.BringNodeBack)
	replace := cure.Follow(i.t, advice.ReplaceLostMember).Reached(i.waitForAdvice(advice.ReplaceLostMember))
	i.runAndDetach(replace.Command()) // The old pod cannot end while its node is down.
	mark := cure.Follow(i.t, advice.MarkNodeOutOfService).Reached(i.waitForAdvice(advice.MarkNodeOutOfService))
	i.run(mark.Command())
	share := cure.Follow(i.t, advice.ShareNodes).Reached(i.waitForFirstAdvice(advice.ShareNodes))
	i.run(share.Command())
	cured := i.waitForCure(keys)
	replace.Cured(cured)
	mark.Cured(cured)
	share.Cured(cured)
	if i.identities().memberIDs[v.pod] == before.memberIDs[v.pod] {
		i.t.Errorf("%s was not replaced", v.pod)
	}
	removeTaint()
	startNode()
}

// lostNodes switches off all nodes but that of the operator.
func (i *incident) lostNodes() {
	keys := i.startDemo()
	lost := slices.DeleteFunc(listWorkerNames(i.t), func(node string) bool { return node == operatorNode(i.t) })
	disruptNodes(i.t, lost, "stop-node", "start-node")
	for _, node := range lost {
		i.removeTaintOnCleanup(node, corev1.TaintNodeOutOfService)
	}
	recovery := cure.Follow(i.t, advice.RecoverWithoutMembers).Reached(i.waitForAdvice(advice.RecoverWithoutMembers))
	i.runAndDetach(recovery.Command()) // The recovery waits until the lost members have certainly stopped.
	var marks []*cure.Cure
	for previous := ""; len(marks) < len(lost); { // Each command is for one node.
		mark := cure.Follow(i.t, advice.MarkNodeOutOfService)
		eventually(i.t, longTimeout, "the next node is named", func(context.Context) error {
			if mark.Reached(i.waitForAdvice(advice.MarkNodeOutOfService)).Command() == previous {
				return errors.New(previous)
			}
			return nil
		})
		previous, marks = mark.Command(), append(marks, mark)
		i.run(mark.Command())
	}
	share := cure.Follow(i.t, advice.ShareNodes).Reached(i.waitForFirstAdvice(advice.ShareNodes))
	i.run(share.Command())
	cured := i.waitForCure(keys)
	for _, c := range append(marks, recovery, share) {
		c.Cured(cured)
	}
}
