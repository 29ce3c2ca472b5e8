package objects

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// StopIfPaused prevents the actions of all later rules. The status is still updated. The earlier rules act even while
// paused: they record the operator and requests, and RetainPVCs keeps volumes from being deleted with the EtcdCluster.
func StopIfPaused(c *state.Cluster) *decision.Decision {
	if !c.Paused {
		return nil
	}
	message := "spec.paused is true. Quorate changes nothing until it is false."
	if name := c.StoppedByRestore(); name != "" {
		message += fmt.Sprintf(" EtcdRestore %q has stopped the members, and none starts until then.", name)
	}
	if slices.ContainsFunc(c.Objects, state.Object.IsOutdatedPDB) {
		message += " The PodDisruptionBudget is out of date, and may block node drains until then."
	}
	return decision.Wait(reason.Paused, message)
}
