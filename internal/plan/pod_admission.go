package plan

// newPodTrouble says why a new pod may not start with the spec; nil if no cause is known.
// No member that runs is stopped then (decision 0054).
func (w *world) newPodTrouble() *Trouble {
	if w.Template.PodRefused != nil || !w.hasQuorum() { // a doubt must not keep a cluster down
		return w.Template.PodRefused
	}
	return w.Template.PodInDoubt
}

// cannotComeBack keeps a healthy member that a person wants replaced, while no pod could take its place; nil otherwise.
// A member whose PVC is deleted, or whose keys may be wrong, is not worth keeping.
func (w *world) cannotComeBack(s listedMember) *Decision {
	t := w.newPodTrouble()
	if t == nil || w.Replace != s.entry.ID || !w.inQuorum(s) || claimLeaves(*s.at) || w.keysDiffer() || len(w.voters()) > w.Replicas {
		return nil
	}
	return t.await(w.unhealthyVoters() + s.String() + " is not replaced yet, because " + t.Message +
		" To cancel the replacement, remove the annotation etcd.quorate.dev/replace. Until then, rollouts, CA rotation and defragmentation wait.")
}
