package plan

import "github.com/quorate/quorate/api/reason"

// skipDeletedCluster changes nothing in a cluster that is being deleted. The garbage collector deletes the objects
// that the EtcdCluster owns, and the PVCs stay unless it owns them too. Quorate sets no finalizer on an EtcdCluster.
func skipDeletedCluster(p *planner) *Decision {
	if !p.Deleting {
		return nil
	}
	return wait(reason.Deleting, "The EtcdCluster is being deleted. Quorate changes nothing.")
}
