package plan

// deletion leaves a cluster that is being deleted alone: the garbage collector
// takes what it owns, and the volumes stay unless they are owned too. Quorate sets no finalizer on an EtcdCluster.
func deletion(w *world) *Decision {
	if !w.Deleting {
		return nil
	}
	return wait(ReasonDeleting, "The EtcdCluster is being deleted. Quorate changes nothing.")
}
