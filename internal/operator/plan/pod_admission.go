package plan

import "fmt"

// newPodTrouble says why a new pod may not start with the spec; nil if no cause is known.
// No member that runs is stopped then (decision 0054).
func (w *world) newPodTrouble() *Trouble {
	if w.Template.PodRefused != nil || !w.hasQuorum() { // a doubt must not keep a cluster down
		return w.Template.PodRefused
	}
	return w.Template.PodInDoubt
}

// cannotComeBack says why no pod could take the place of a healthy member that a person wants replaced; nil if one could.
// A member whose PVC is deleted, or whose keys may be wrong, is not worth keeping.
func (w *world) cannotComeBack(s listedMember) *Trouble {
	if w.Replace != s.entry.ID || !w.inQuorum(s) || claimLeaves(*s.at) || w.keysDiffer() || s.ordinal >= w.Replicas {
		return nil
	}
	return w.newPodTrouble()
}

// postponeReplacement says what the replacement waits for. A changed spec may be the fix: it comes first.
func (w *world) postponeReplacement(s listedMember, t *Trouble) *Decision {
	if w.Template.Changes != "" {
		return nil // see rollout
	}
	return t.await(fmt.Sprintf("%s%s is not replaced yet, because %s Rollouts, CA rotation and defragmentation are on hold too. "+
		"To cancel the replacement, remove the annotation etcd.quorate.dev/replace.", w.unhealthyVoters(), s, t.Message))
}
