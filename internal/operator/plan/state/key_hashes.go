package state

import (
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberapi/hashvote"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// etcd does not detect a flipped byte in a value: it serves the value, and every backup contains it. However, each
// compaction hashes all keys at the same revision on every member. Without compactions, the agents do so by themselves
// (package crosscheck), or when the planner asks (key_hashes_comparison.go in package membership).
// A member whose hash differs from that of a majority is "outvoted".

// HashComparison groups the voters by their key hash at one revision.
type HashComparison = hashvote.Comparison[ListedMember]

// KeysHashes implements hashvote.Voter for a member that runs.
func (l ListedMember) KeysHashes() []memberapi.KeysHash { return l.Replica.Agent.Etcd.Hashes }

// collectHashes returns all comparisons for which a running voter has a hash, oldest first, and the number of voters
// that could have reported one. Only members of the same etcd minor version are compared.
func (c *Cluster) collectHashes() (comparisons []HashComparison, running int) {
	voters := c.Voters()
	if !slices.ContainsFunc(voters, func(l ListedMember) bool { return l.IsRunning() && len(l.Replica.Agent.Etcd.Hashes) > 0 }) {
		return nil, 0 // Fast path: this is by far the most common case, and the function is called often.
	}

	line := ReleaseLine(FirstRunningVersion(voters))
	reporting := list.Filter(voters, func(l ListedMember) bool { return l.IsRunning() && ReleaseLine(l.Replica.Agent.Binary) == line })
	return hashvote.Collect(reporting), len(reporting)
}

// HashComparisons returns the conclusive comparisons, oldest first.
func (c *Cluster) HashComparisons() []HashComparison {
	comparisons, running := c.collectHashes()
	if len(comparisons) == 0 {
		return nil
	}
	return hashvote.Conclusive(comparisons, running, len(c.Voters()))
}

// KeysDiffer reports whether clients may get different values from different members.
func (o *Observation) KeysDiffer() bool { return (&Cluster{Observation: *o}).HasHashMismatch() }

// HasHashMismatch reports whether the newest conclusive comparison, or a later incomplete one, found more than one hash.
func (c *Cluster) HasHashMismatch() bool {
	comparisons := c.HashComparisons()
	_, unresolved := c.UnresolvedHashMismatch()
	return unresolved || len(comparisons) > 0 && len(comparisons[len(comparisons)-1].MembersByHash) > 1
}

// MayHaveUniqueKeys reports whether the newest comparison found a hash on this member that no other member has. It is
// true for all members if a comparison found a mismatch and not every member took part.
func (c *Cluster) MayHaveUniqueKeys(id etcd.MemberID) bool {
	if _, unresolved := c.UnresolvedHashMismatch(); unresolved {
		return true
	}
	comparisons := c.HashComparisons()
	if len(comparisons) == 0 || len(comparisons[len(comparisons)-1].MembersByHash) < 2 {
		return false
	}
	for _, members := range comparisons[len(comparisons)-1].MembersByHash {
		if len(members) == 1 && members[0].Entry.ID == id {
			return true
		}
	}
	return false
}

// IsOutvoted reports whether a majority disagrees with the member in the newest comparison. corrupt is true if the member's keys
// are known to be the wrong ones: two comparisons outvote it, and before them it agreed with the same members.
func (c *Cluster) IsOutvoted(id etcd.MemberID) (outvoted, corrupt bool) {
	verdict := hashvote.Judge(c.HashComparisons(), id, len(c.Voters()))
	return verdict.Outvoted, verdict.AgreedBefore && verdict.Confirmed
}

// FailedToHash reports whether a running member has no hash for the last comparison that it was asked to take part in.
func (l ListedMember) FailedToHash() bool {
	if !l.IsRunning() {
		return false
	}
	status := l.Replica.Agent.Etcd
	return status.Comparing != nil && status.Comparing.Round > 0 &&
		!slices.ContainsFunc(status.Hashes, func(h memberapi.KeysHash) bool { return h.Round == status.Comparing.Round })
}

// UnresolvedHashMismatch returns the newest revision at which two voters have different hashes. found is true only if
// that is later than all conclusive comparisons.
func (c *Cluster) UnresolvedHashMismatch() (mismatch memberapi.KeysHash, found bool) {
	comparisons, _ := c.collectHashes()
	for _, comparison := range comparisons {
		if len(comparison.MembersByHash) > 1 && isHashedAfter(comparison.KeysHash, mismatch) {
			mismatch, found = comparison.KeysHash, true
		}
	}
	return mismatch, found && !slices.ContainsFunc(c.HashComparisons(), func(comparison HashComparison) bool {
		return !isHashedAfter(mismatch, comparison.KeysHash)
	})
}

func isHashedAfter(a, b memberapi.KeysHash) bool {
	return a.Revision > b.Revision || a.Revision == b.Revision && a.Round > b.Round
}

// OutvotedMembers returns the voters whose key hash differed from that of a majority, and that no later comparison has
// cleared. Without a quorum, it returns the recorded list.
func (o *Observation) OutvotedMembers() (ids []etcd.MemberID) {
	if !o.HasQuorum() {
		return o.Record.OutvotedMembers
	}
	cluster := &Cluster{Observation: *o}
	voters := cluster.Voters()
	var cleared []etcd.MemberID
	if _, unresolved := cluster.UnresolvedHashMismatch(); !unresolved {
		if comparisons := cluster.HashComparisons(); len(comparisons) > 0 {
			cleared = comparisons[len(comparisons)-1].Majority(len(voters))
		}
	}
	for _, voter := range voters {
		id := voter.Entry.ID
		if outvoted, _ := cluster.IsOutvoted(id); outvoted || slices.Contains(o.Record.OutvotedMembers, id) && !slices.Contains(cleared, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// CanCompareHashes reports whether all of these members run the same etcd minor version, and can hash their keys.
func CanCompareHashes(members []ListedMember) bool {
	return !slices.ContainsFunc(members, func(l ListedMember) bool {
		return !l.IsRunning() || l.Replica.Agent.Etcd.Comparing == nil || ReleaseLine(l.Replica.Agent.Binary) != ReleaseLine(FirstRunningVersion(members))
	})
}

// AgreeInNewestHash reports whether all of these voters have the same hash in the newest comparison, and none owes a
// requested hash.
func (c *Cluster) AgreeInNewestHash(voters []ListedMember) bool {
	comparisons, _ := c.collectHashes()
	return len(comparisons) > 0 && comparisons[len(comparisons)-1].AllAgree(list.Map(voters, ListedMember.MemberID)) &&
		!slices.ContainsFunc(voters, ListedMember.FailedToHash)
}
