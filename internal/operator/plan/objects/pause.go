package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// stopIfPaused prevents the actions of all later rules. The status is still updated. The earlier rules act even while
// paused: they record the operator and requests, and retainPVCs keeps volumes from being deleted with the EtcdCluster.
func stopIfPaused(p *planner) *Decision {
	if !p.Paused {
		return nil
	}
	message := "spec.paused is true. Quorate changes nothing until it is false."
	if name := p.StoppedByRestore(); name != "" {
		message += fmt.Sprintf(" EtcdRestore %q has stopped the members, and none starts until then.", name)
	}
	if slices.ContainsFunc(p.Objects, state.Object.IsOutdatedPDB) {
		message += " The PodDisruptionBudget is out of date, and may block node drains until then."
	}
	return wait(reason.Paused, message)
}
