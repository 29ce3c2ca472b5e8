// Package hashvote judges the key hashes of a cluster's members. It is pure. The operator and each agent use it, so they agree
// on which member is outvoted.
package hashvote

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Voter is a voting member with the hashes that it reports.
type Voter interface {
	MemberID() etcd.MemberID
	KeysHashes() []memberapi.KeysHash
}

// Comparison groups the voters by their key hash at one revision. Its own Hash is zero.
type Comparison[V Voter] struct {
	memberapi.KeysHash
	MembersByHash map[uint32][]V
	// Repeated is true if a later round was requested, but lacks the hash of a member that this one outvoted. A compaction does not
	// count: etcd skips its hash if the previous one is still running.
	Repeated bool
}

// Collect returns all comparisons for which one of these voters has a hash, oldest first. They must run the same minor version of etcd.
func Collect[V Voter](reporting []V) (comparisons []Comparison[V]) {
	byKey := map[memberapi.KeysHash]*Comparison[V]{}
	for _, voter := range reporting {
		voted := map[memberapi.KeysHash]bool{} // A member that reports a hash twice must not count as a majority.
		for _, h := range voter.KeysHashes() {
			key := memberapi.KeysHash{Revision: h.Revision, CompactRevision: h.CompactRevision, Round: h.Round}
			if voted[key] {
				continue
			}

			voted[key] = true
			if byKey[key] == nil {
				byKey[key] = &Comparison[V]{KeysHash: key, MembersByHash: map[uint32][]V{}}
			}
			byKey[key].MembersByHash[h.Hash] = append(byKey[key].MembersByHash[h.Hash], voter)
		}
	}

	for _, comparison := range byKey {
		comparisons = append(comparisons, *comparison)
	}
	slices.SortFunc(comparisons, func(a, b Comparison[V]) int {
		return cmp.Or(cmp.Compare(a.Revision, b.Revision), cmp.Compare(a.Round, b.Round), cmp.Compare(a.CompactRevision, b.CompactRevision))
	})
	return comparisons
}

// Conclusive returns the comparisons in which a majority of all voters agrees, or for which all that report have a hash and are a quorum.
//
// It drops each unanimous comparison that lacks the hash of a previously outvoted member. That member may just be the slowest to report.
func Conclusive[V Voter](comparisons []Comparison[V], reporting, voters int) (kept []Comparison[V]) {
	for _, comparison := range comparisons {
		isComplete := comparison.CountHashes() == reporting && etcd.HasQuorum(reporting, voters)
		if comparison.Majority(voters) == nil && !isComplete {
			continue
		}

		if len(kept) > 0 && len(comparison.MembersByHash) == 1 {
			last := &kept[len(kept)-1]
			if minority, _ := last.Minority(voters); !comparison.AllAgree(listIDs(minority)) {
				last.Repeated = last.Repeated || comparison.Round > 0
				continue
			}
		}
		kept = append(kept, comparison)
	}
	return kept
}

// Verdict is what the conclusive comparisons say about one member.
type Verdict struct {
	// Outvoted is true if a majority disagrees with the member in the newest comparison. Otherwise the other fields are false.
	Outvoted bool
	// AgreedBefore is true if it had agreed with the same members before it was first outvoted. Without that, they may have
	// received their keys from the member with the bad disk.
	AgreedBefore bool
	// Confirmed is true if an earlier comparison has outvoted it too.
	Confirmed bool
}

// Judge returns the verdict on a member.
func Judge[V Voter](conclusive []Comparison[V], id etcd.MemberID, voters int) Verdict {
	first, newest := slices.IndexFunc(conclusive, func(c Comparison[V]) bool { return c.Outvotes(id, voters) }), len(conclusive)-1
	if first < 0 || !conclusive[newest].Outvotes(id, voters) {
		return Verdict{}
	}

	all := append(conclusive[newest].Majority(voters), id)
	agreedBefore := slices.ContainsFunc(conclusive[:first], func(c Comparison[V]) bool { return c.AllAgree(all) })
	return Verdict{Outvoted: true, AgreedBefore: agreedBefore, Confirmed: first < newest}
}

// CountHashes returns the number of members that have reported one.
func (c Comparison[V]) CountHashes() (count int) {
	for _, members := range c.MembersByHash {
		count += len(members)
	}
	return count
}

// Majority returns the members that share a hash and are a quorum of the voters, or nil.
func (c Comparison[V]) Majority(voters int) []etcd.MemberID {
	for _, members := range c.MembersByHash {
		if etcd.HasQuorum(len(members), voters) {
			return listIDs(members)
		}
	}
	return nil
}

// AllAgree reports whether all of these members reported the same hash.
func (c Comparison[V]) AllAgree(ids []etcd.MemberID) bool {
	for _, members := range c.MembersByHash {
		isMissing := func(id etcd.MemberID) bool { return !contains(members, id) }
		if !slices.ContainsFunc(ids, isMissing) {
			return true
		}
	}
	return false
}

// Includes reports whether a member has reported a hash.
func (c Comparison[V]) Includes(id etcd.MemberID) bool { return c.AllAgree([]etcd.MemberID{id}) }

// Minority returns the members that disagree with a majority of all voters. If no hash has a majority, it returns all
// members that reported one, and false.
func (c Comparison[V]) Minority(voters int) (minority []V, hasMajority bool) {
	for _, members := range c.MembersByHash {
		if etcd.HasQuorum(len(members), voters) {
			hasMajority = true
		} else {
			minority = append(minority, members...)
		}
	}
	return minority, hasMajority
}

// Outvotes reports whether a majority disagrees with a member.
func (c Comparison[V]) Outvotes(id etcd.MemberID, voters int) bool {
	minority, hasMajority := c.Minority(voters)
	return hasMajority && contains(minority, id)
}

func contains[V Voter](members []V, id etcd.MemberID) bool {
	return slices.ContainsFunc(members, func(v V) bool { return v.MemberID() == id })
}

func listIDs[V Voter](members []V) (ids []etcd.MemberID) {
	for _, member := range members {
		ids = append(ids, member.MemberID())
	}
	return ids
}
