package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/operator/plan/state"
)

// newPodTrouble says why a new pod may not start with the spec; nil if no cause is known.
// No member that runs is stopped then (decision 0054).
func (w *planner) newPodTrouble() *state.Problem {
	if w.Template.PodRefused != nil || !w.HasQuorum() { // a doubt must not keep a cluster down
		return w.Template.PodRefused
	}
	return w.Template.PodInDoubt
}

// cannotComeBack says why no pod could take the place of a healthy member that a person wants replaced; nil if one could.
// A member whose PVC is deleted, or whose keys may be wrong, is not worth keeping.
func (w *planner) cannotComeBack(s state.ListedMember) *state.Problem {
	if w.Replace != s.Entry.ID || !w.IsInQuorum(s) || state.LosesVolumeWithPod(*s.Replica) || w.HasHashMismatch() || s.Ordinal >= w.Replicas {
		return nil
	}
	return w.newPodTrouble()
}

// postponeReplacement says what the replacement waits for. A changed spec may be the fix: it comes first.
func (w *planner) postponeReplacement(s state.ListedMember, t *state.Problem) *Decision {
	if w.Template.Changes.Any() {
		return nil // see rollout
	}
	return awaitProblem(t, fmt.Sprintf("%s%s is not replaced yet, because %s Rollouts, CA rotation and defragmentation are on hold too. "+
		"To cancel the replacement, remove the annotation etcd.quorate.dev/replace.", w.unhealthyVoters(), s, t.Message))
}
