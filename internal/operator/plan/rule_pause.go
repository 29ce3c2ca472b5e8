package plan

import (
	"fmt"
	"slices"
)

// pause stops every action of the rules that follow it in rules.go; the status stays true. Two come before
// it: ownership records the operator, and claimRetention keeps volumes from being deleted with the EtcdCluster.
func pause(w *world) *Decision {
	if !w.Paused {
		return nil
	}
	message := "spec.paused is true. Quorate changes nothing until it is false."
	if name := w.StoppedFor(); name != "" {
		message += fmt.Sprintf(" EtcdRestore %q has stopped the members, and none starts until then.", name)
	}
	if slices.ContainsFunc(w.Objects, Object.outdatedBudget) {
		message += " The PodDisruptionBudget is out of date, and may block node drains until then."
	}
	return wait(ReasonPaused, message)
}

// outdatedBudget reports whether a budget may keep more pods than it should, as one does that was raised for a removal.
func (o Object) outdatedBudget() bool {
	return o.Kind == "PodDisruptionBudget" && (o.State.Differs() || o.State == ObjectSurplus)
}
