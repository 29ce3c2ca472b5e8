package plan

import "github.com/quorate/quorate/api/reason"

// skipDeletedCluster leaves a cluster that is being deleted alone: the garbage collector
// takes what it owns, and the volumes stay unless they are owned too. Quorate sets no finalizer on an EtcdCluster.
func skipDeletedCluster(w *planner) *Decision {
	if !w.Deleting {
		return nil
	}
	return wait(reason.Deleting, "The EtcdCluster is being deleted. Quorate changes nothing.")
}
