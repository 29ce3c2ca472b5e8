package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// newPodProblem returns a problem that may keep a new pod with the current spec from starting, or nil. No running
// member is stopped while there is one (decision 0054).
func (p *planner) newPodProblem() *state.Problem {
	if p.Template.PodRejection != nil || !p.HasQuorum() { // An unconfirmed rejection must not keep a cluster down.
		return p.Template.PodRejection
	}
	if p.holdsPlannedChanges() {
		return &state.Problem{Reason: reason.Overridden, Message: p.describeOverrides()}
	}
	return p.Template.PossiblePodRejection
}

// replacementProblem returns the problem that would keep a new pod from replacing a healthy member that the user wants
// replaced, or nil. It returns nil for a member whose PVC is deleted or whose keys may be corrupt, because such a
// member is not worth keeping.
func (p *planner) replacementProblem(member state.ListedMember) *state.Problem {
	if p.MemberToReplace != member.Entry.ID || !p.IsInQuorum(member) || state.LosesVolumeWithPod(*member.Replica) ||
		p.HasHashMismatch() || member.Ordinal >= p.Replicas {
		return nil
	}
	return p.newPodProblem()
}

// postponeReplacement reports the problem that delays a replacement. A pending spec change takes priority, because it
// may be the fix.
func (p *planner) postponeReplacement(member state.ListedMember, problem *state.Problem) *Decision {
	if p.Template.Changes.Any() {
		return nil // See restartOutdatedMembers.
	}
	return awaitProblem(problem, fmt.Sprintf("%s%s is not replaced yet, because %s Rollouts, CA rotation and defragmentation are on hold too. "+
		"To cancel the replacement, remove the annotation etcd.quorate.dev/replace.", p.unhealthyVotersNote(), member, problem.Message))
}
