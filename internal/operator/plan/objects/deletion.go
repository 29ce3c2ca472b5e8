package objects

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// SkipDeletedCluster changes nothing in a cluster that is being deleted. The garbage collector deletes the objects
// that the EtcdCluster owns, and the PVCs stay unless it owns them too. Quorate sets no finalizer on an EtcdCluster.
func SkipDeletedCluster(c *state.Cluster) *decision.Decision {
	if !c.Deleting {
		return nil
	}
	return decision.Wait(reason.Deleting, "The EtcdCluster is being deleted. Quorate changes nothing.")
}
