package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// stopIfPaused stops every action of the rules that follow it in rules.go; the status stays true. Two come before
// it: ownership records the operator, and retainPVCs keeps volumes from being deleted with the EtcdCluster.
func stopIfPaused(w *planner) *Decision {
	if !w.Paused {
		return nil
	}
	message := "spec.paused is true. Quorate changes nothing until it is false."
	if name := w.StoppedFor(); name != "" {
		message += fmt.Sprintf(" EtcdRestore %q has stopped the members, and none starts until then.", name)
	}
	if slices.ContainsFunc(w.Objects, state.Object.IsOutdatedPDB) {
		message += " The PodDisruptionBudget is out of date, and may block node drains until then."
	}
	return wait(reason.Paused, message)
}
