package objects

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// NewPodProblem returns a problem that may keep a new pod with the current spec from starting, or nil. No running
// member is stopped while there is one (decision 0013).
func NewPodProblem(c *state.Cluster) *state.Problem {
	if c.Template.PodRejection != nil || !c.HasQuorum() { // An unconfirmed rejection must not keep a cluster down.
		return c.Template.PodRejection
	}
	if c.HoldsPlannedChanges() {
		return &state.Problem{Reason: reason.Overridden, Message: describeOverrides(c), Advice: []advice.Advice{advice.ExemptObject}}
	}
	return c.Template.PossiblePodRejection
}

// ReplacementProblem returns the problem that would keep a new pod from replacing a healthy member that the user wants
// replaced, or nil. It returns nil for a member whose PVC is deleted or whose keys may be corrupt, because such a
// member is not worth keeping.
func ReplacementProblem(c *state.Cluster, member state.ListedMember) *state.Problem {
	if c.MemberToReplace != member.Entry.ID || !c.IsInQuorum(member) || state.LosesVolumeWithPod(*member.Replica) ||
		c.HasHashMismatch() || member.Ordinal >= c.Replicas {
		return nil
	}
	return NewPodProblem(c)
}

// PostponeReplacement reports the problem that delays a replacement. A pending spec change takes priority, because it
// may be the fix.
func PostponeReplacement(c *state.Cluster, member state.ListedMember, problem *state.Problem) *decision.Decision {
	if c.Template.Changes.Any() {
		return nil // See rollout.RestartOutdatedMembers.
	}
	return decision.AwaitProblem(problem, fmt.Sprintf("%s is not replaced yet, because ", member)).
		Note("Rollouts, CA rotation and defragmentation are on hold too").Advise(advice.CancelReplacement).Join(decision.UnhealthyVotersWarning(c))
}
