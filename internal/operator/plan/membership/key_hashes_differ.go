package membership

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// MoveOutvotedLeader moves leadership off a member as soon as one comparison outvotes it, because it would send its
// wrong keys to any new member. The member is replaced if a second comparison confirms the result; see
// state.Cluster.LossEvidence.
func MoveOutvotedLeader(c *state.Cluster) *decision.Decision {
	leader, ok := c.LeaderInQuorum()
	if outvoted, _ := c.IsOutvoted(leader.Entry.ID); !ok || !outvoted {
		return nil
	}
	successor, ok := ChooseNextLeader(c, leader)
	if alsoOutvoted, _ := c.IsOutvoted(successor.Entry.ID); !ok || alsoOutvoted {
		return nil
	}
	return decision.Act(NewMoveLeader(leader, successor), reason.KeysDiffer,
		fmt.Sprintf("%s is the leader, and its data differs from that of the other members. Moving leadership to %s.", leader, successor))
}

// ReportHashMismatch reports the members whose key hash differs, and explains the next step.
func ReportHashMismatch(c *state.Cluster) *decision.Decision {
	comparisons := c.HashComparisons()
	if len(comparisons) == 0 {
		return nil
	}
	latest, voters := comparisons[len(comparisons)-1], len(c.Voters())
	minority, hasMajority := latest.Minority(voters)
	switch {
	case len(minority) == 0:
		return nil
	case !hasMajority:
		return checkHashMajority(c)
	case !slices.ContainsFunc(minority, func(l state.ListedMember) bool { return !c.HasCorruptKeys(l.Entry.ID) }):
		// All of the minority is proven corrupt, so RemoveLostMembers replaces it.
		return decision.Wait(reason.KeysDiffer, hashMismatchMessage(minority, latest)+describeExposure(minority, " until it is replaced"))
	case isOutvotedTwice(comparisons, voters):
		return decision.Blocked(reason.KeysDiffer, fmt.Sprintf("Two comparisons found that the data of %s differs from that of the other members. "+
			"Quorate cannot tell which side is wrong, because it has not seen all of them agree before", state.JoinListedNames(minority)),
			advice.CompareMembers, decision.WithMember(advice.ReplaceWrongMember, minority[0]).Proven())
	default:
		return decision.Wait(reason.KeysDiffer,
			hashMismatchMessage(minority, latest)+
				describeExposure(minority, "")+" Waiting for a second comparison, which decides whether it is replaced. "+
				"Until then, the cluster is not scaled in.")
	}
}

// describeExposure returns a sentence about the clients of outvoted members, after a space.
func describeExposure(minority []state.ListedMember, until string) string {
	if slices.ContainsFunc(minority, func(l state.ListedMember) bool { return l.Replica.Agent.Etcd.Withheld == "" }) {
		return " Clients may read wrong values from it" + until + "."
	}
	return " It serves no client" + until + "."
}

// isOutvotedTwice reports whether the two newest comparisons outvote the same member.
func isOutvotedTwice(comparisons []state.HashComparison, voters int) bool {
	minority, _ := comparisons[len(comparisons)-1].Minority(voters)
	return len(comparisons) > 1 && slices.ContainsFunc(minority, func(l state.ListedMember) bool {
		return comparisons[len(comparisons)-2].Outvotes(l.Entry.ID, voters)
	})
}

func hashMismatchMessage(minority []state.ListedMember, comparison state.HashComparison) string {
	return fmt.Sprintf("The data of %s differs from that of the other members (comparison at revision %d).", state.JoinListedNames(minority), comparison.Revision)
}

// checkHashMajority blocks if the key hashes differ and no hash has a majority, so that the correct keys are unknown.
func checkHashMajority(c *state.Cluster) *decision.Decision {
	comparisons := c.HashComparisons()
	if len(comparisons) == 0 {
		return nil
	}
	latest := comparisons[len(comparisons)-1]
	if minority, hasMajority := latest.Minority(len(c.Voters())); hasMajority || len(minority) == 0 {
		return nil
	}
	return decision.Blocked(reason.KeysDiffer, fmt.Sprintf(
		"The data of the members differs, and no majority agrees: the comparison at revision %d gives %d hashes. Quorate changes nothing",
		latest.Revision, len(latest.MembersByHash)), advice.CompareMembers, advice.ReplaceWrongMember, c.RestoreAdvice()).IfLasting()
}

// HashMismatchNote keeps a difference visible while an earlier rule waits.
func HashMismatchNote(c *state.Cluster, d decision.Decision) (n decision.Note) {
	if mismatch := ReportHashMismatch(c); mismatch != nil && d.Reason != reason.KeysDiffer {
		n.Message = mismatch.Message.AsNote()
	}
	return n
}

// DifferencesNote reports the voters whose users, roles or leases differ from a majority's. No member is replaced for that, because
// no earlier agreement is known.
func DifferencesNote(c *state.Cluster, _ decision.Decision) (n decision.Note) {
	for _, voter := range c.Voters() {
		if !voter.IsRunning() || len(voter.Replica.Agent.Etcd.Differences) == 0 {
			continue
		}

		n.Message = n.Warn(fmt.Sprintf("%s has other %s than a majority of the members", voter, list.Join(voter.Replica.Agent.Etcd.Differences))).
			Advise(decision.WithMember(advice.ReplaceWrongMember, voter))
	}
	return n
}
