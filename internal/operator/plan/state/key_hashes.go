package state

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// etcd does not detect a flipped byte in a value: it serves the value, and every backup contains it. However, each
// compaction hashes all keys at the same revision on every member. Without compactions, the agents do so once a day
// (see key_hashes_comparison.go in package membership). A member whose hash differs from that of a majority is "outvoted".

// HashComparison groups the voters by their key hash at one revision.
type HashComparison struct {
	memberapi.KeysHash
	MembersByHash map[uint32][]ListedMember
	// Repeated is true if a later comparison exists, but lacks the hash of a member that this one outvoted.
	Repeated bool
}

// collectHashes returns all comparisons for which a running voter has a hash, oldest first, and the number of voters
// that could have reported one. Only members of the same etcd minor version are compared.
func (c *Cluster) collectHashes() (comparisons []HashComparison, running int) {
	voters := c.Voters()
	if !slices.ContainsFunc(voters, func(l ListedMember) bool { return l.IsRunning() && len(l.Replica.Agent.Etcd.Hashes) > 0 }) {
		return nil, 0 // Fast path: this is by far the most common case, and the function is called often.
	}
	byKey := map[memberapi.KeysHash]*HashComparison{}
	for _, voter := range voters {
		if !voter.IsRunning() || ReleaseLine(voter.Replica.Agent.Binary) != ReleaseLine(FirstRunningVersion(voters)) {
			continue
		}
		running++
		voted := map[memberapi.KeysHash]bool{} // A member that reports a hash twice must not count as a majority.
		for _, h := range voter.Replica.Agent.Etcd.Hashes {
			key := memberapi.KeysHash{Revision: h.Revision, CompactRevision: h.CompactRevision, Round: h.Round}
			if voted[key] {
				continue
			}
			voted[key] = true
			if byKey[key] == nil {
				byKey[key] = &HashComparison{KeysHash: key, MembersByHash: map[uint32][]ListedMember{}}
			}
			byKey[key].MembersByHash[h.Hash] = append(byKey[key].MembersByHash[h.Hash], voter)
		}
	}
	for _, comparison := range byKey {
		comparisons = append(comparisons, *comparison)
	}
	slices.SortFunc(comparisons, func(a, b HashComparison) int {
		return cmp.Or(cmp.Compare(a.Revision, b.Revision), cmp.Compare(a.Round, b.Round), cmp.Compare(a.CompactRevision, b.CompactRevision))
	})
	return comparisons, running
}

// HashComparisons returns the conclusive comparisons, oldest first. A comparison is conclusive if a majority agrees,
// or if all running voters have reported a hash and they are a quorum.
func (c *Cluster) HashComparisons() []HashComparison {
	comparisons, running := c.collectHashes()
	if len(comparisons) == 0 {
		return nil
	}
	voters := len(c.Voters())
	return dropInconclusive(list.Filter(comparisons, func(comparison HashComparison) bool {
		reported := 0
		for _, members := range comparison.MembersByHash {
			reported += len(members)
		}
		_, hasMajority := comparison.Minority(voters)
		return hasMajority || reported == running && etcd.HasQuorum(reported, voters)
	}), voters)
}

// dropInconclusive drops each unanimous comparison that lacks the hash of a previously outvoted member. That member
// may just be the slowest to report.
func dropInconclusive(comparisons []HashComparison, voters int) (kept []HashComparison) {
	for _, comparison := range comparisons {
		if len(kept) > 0 && len(comparison.MembersByHash) == 1 {
			last := &kept[len(kept)-1]
			if minority, _ := last.Minority(voters); !comparison.allAgree(list.Map(minority, ListedMember.id)) {
				last.Repeated = true
				continue
			}
		}
		kept = append(kept, comparison)
	}
	return kept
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

// IsOutvoted reports whether a majority disagrees with the member in the newest comparison.
//
// corrupt is true if the member's keys are known to be the wrong ones: two comparisons outvote it, and before them it
// agreed with the same members that outvote it now. The earlier agreement is required because a member that joined
// later may have received its keys from the member with the bad disk.
func (c *Cluster) IsOutvoted(id etcd.MemberID) (outvoted, corrupt bool) {
	comparisons, voters := c.HashComparisons(), len(c.Voters())
	first := slices.IndexFunc(comparisons, func(comparison HashComparison) bool { return comparison.Outvotes(id, voters) })
	if first < 0 || !comparisons[len(comparisons)-1].Outvotes(id, voters) {
		return false, false
	}
	majority := comparisons[len(comparisons)-1].majority(voters)
	agreedBefore := slices.ContainsFunc(comparisons[:first], func(comparison HashComparison) bool { return comparison.allAgree(append(majority, id)) })
	return true, agreedBefore && first < len(comparisons)-1
}

// majority returns the members that share a hash and are a quorum of the voters, or nil.
func (h HashComparison) majority(voters int) []etcd.MemberID {
	for _, members := range h.MembersByHash {
		if etcd.HasQuorum(len(members), voters) {
			return list.Map(members, ListedMember.id)
		}
	}
	return nil
}

// allAgree reports whether all of these members reported the same hash.
func (h HashComparison) allAgree(ids []etcd.MemberID) bool {
	for _, members := range h.MembersByHash {
		if !slices.ContainsFunc(ids, func(id etcd.MemberID) bool {
			return !slices.ContainsFunc(members, func(l ListedMember) bool { return l.Entry.ID == id })
		}) {
			return true
		}
	}
	return false
}

// Minority returns the members that disagree with a majority of all voters. If no hash has a majority, it returns all
// members that reported one, and false.
func (h HashComparison) Minority(voters int) (minority []ListedMember, hasMajority bool) {
	for _, members := range h.MembersByHash {
		if etcd.HasQuorum(len(members), voters) {
			hasMajority = true
		} else {
			minority = append(minority, members...)
		}
	}
	return minority, hasMajority
}

// Outvotes reports whether a majority disagrees with a member.
func (h HashComparison) Outvotes(id etcd.MemberID, voters int) bool {
	minority, hasMajority := h.Minority(voters)
	return hasMajority && slices.ContainsFunc(minority, func(l ListedMember) bool { return l.Entry.ID == id })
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
			cleared = comparisons[len(comparisons)-1].majority(len(voters))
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
	return len(comparisons) > 0 && comparisons[len(comparisons)-1].allAgree(list.Map(voters, ListedMember.id)) &&
		!slices.ContainsFunc(voters, ListedMember.FailedToHash)
}
