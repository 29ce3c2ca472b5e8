package objects

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// StopIfPaused prevents the actions of all later rules. The status is still updated. The earlier rules act even while
// paused: they record the operator and requests, and RetainPVCs keeps volumes from being deleted with the EtcdCluster.
func StopIfPaused(c *state.Cluster) *decision.Decision {
	if !c.Paused {
		return nil
	}
	d := decision.Wait(reason.Paused, "spec.paused is true, so Quorate changes nothing").Advise(advice.Resume)
	if name := c.StoppedByRestore(); name != "" {
		d.Note(fmt.Sprintf("EtcdRestore %q has stopped the members, and none starts during the pause", name))
	}
	if slices.ContainsFunc(c.Objects, state.Object.IsOutdatedPDB) {
		d.Note("The PodDisruptionBudget is out of date, and may block node drains during the pause")
	}
	return d
}
