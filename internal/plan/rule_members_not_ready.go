package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/etcd"
)

// membersNotReady says what is awaited of members that the cluster counts and that do
// not serve. Unknown is not dead: one that cannot be reached is left alone.
func membersNotReady(w *world) *Decision {
	entries := slices.DeleteFunc(w.voters(), func(s listedMember) bool { return s.at == nil || s.at.Healthy() })
	if len(entries) == 0 {
		return nil
	}
	absent := collect(entries, func(s listedMember) Member { return *s.at })
	if d := w.undecidedKeys(); d != nil { // whoever replaces one that is away loses the only one that can tell
		d.Message = fmt.Sprintf("%s First bring %s back, and do not replace it: its data can tell who is right.", d.Message, join(memberNames(absent)))
		return d
	}
	message := fmt.Sprintf("The cluster has a quorum. Waiting for %s.%s", whys(absent), w.replaceAdvice(entries))
	return await(absent, ReasonMemberNotReady, message)
}

// steady says that all is as it shall be.
func steady(w *world) Decision {
	n := len(w.Etcd.Members.Voters())
	message := fmt.Sprintf("%d of %d voters are healthy. The cluster survives the loss of %d.", n, n, etcd.FaultTolerance(n))
	if node, has := w.busiestNode(); n > 1 && has > etcd.FaultTolerance(n) {
		message = fmt.Sprintf("%d of %d voters are healthy. The cluster survives the loss of %d, but not of node %q, which runs %d of them. To spread them, add nodes, then delete their pods one by one. A volume that is bound to its node keeps its member there (docs/volumes.md).", n, n, etcd.FaultTolerance(n), node, has)
		if has == n {
			message += " If this is to stay the only node, one member is as safe: set spec.replicas to 1."
		}
	}
	return Decision{Outcome: OutcomeSteady, Rule: "steady", Reason: ReasonSteady, Message: message + w.unusedClaims()}
}

// busiestNode is the node with the most voters, the first by name, and how many it has.
func (w *world) busiestNode() (node string, most int) {
	voters := map[string]int{}
	for _, s := range w.voters() {
		if s.at != nil && s.at.Node != "" {
			voters[s.at.Node]++
		}
	}
	for name, has := range voters {
		if has > most || has == most && name < node {
			node, most = name, has
		}
	}
	return node, most
}
