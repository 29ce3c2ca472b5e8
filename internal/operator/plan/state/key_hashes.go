package state

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// etcd does not notice a byte that flips in a value: it serves it, and every backup has it. But
// each compaction hashes all keys, at the same revision on every member, and so do the agents
// once a day where nothing is compacted (see rule_key_hashes_comparison.go). So a majority names the one
// whose keys are others.

// HashComparison is who has which hash at one revision.
type HashComparison struct {
	memberapi.KeysHash
	MembersByHash map[uint32][]ListedMember
	// Repeated: a later one was made, and lacks the hash of a member that this one found to differ.
	Repeated bool
}

// hashes gathers all that running voters remember, oldest first, and how many of them could have told.
// Only members of one release line are compared.
func (w *Cluster) hashes() (all []HashComparison, running int) {
	voters := w.Voters()
	if !slices.ContainsFunc(voters, func(s ListedMember) bool { return s.IsRunning() && len(s.Replica.Agent.Etcd.Hashes) > 0 }) {
		return nil, 0 // by far the most cases, and asked for often
	}
	found := map[memberapi.KeysHash]*HashComparison{}
	for _, s := range voters {
		if !s.IsRunning() || ReleaseLine(s.Replica.Agent.Binary) != ReleaseLine(FirstRunningVersion(voters)) {
			continue
		}
		running++
		voted := map[memberapi.KeysHash]bool{} // who tells a hash twice is no majority
		for _, h := range s.Replica.Agent.Etcd.Hashes {
			at := memberapi.KeysHash{Revision: h.Revision, CompactRevision: h.CompactRevision, Round: h.Round}
			if voted[at] {
				continue
			}
			voted[at] = true
			if found[at] == nil {
				found[at] = &HashComparison{KeysHash: at, MembersByHash: map[uint32][]ListedMember{}}
			}
			found[at].MembersByHash[h.Hash] = append(found[at].MembersByHash[h.Hash], s)
		}
	}
	for _, c := range found {
		all = append(all, *c)
	}
	slices.SortFunc(all, func(a, b HashComparison) int {
		return cmp.Or(cmp.Compare(a.Revision, b.Revision), cmp.Compare(a.Round, b.Round), cmp.Compare(a.CompactRevision, b.CompactRevision))
	})
	return all, running
}

// HashComparisons are those that count, oldest first: a majority agrees, or all that run have told.
func (w *Cluster) HashComparisons() []HashComparison {
	all, running := w.hashes()
	if len(all) == 0 {
		return nil
	}
	voters := len(w.Voters())
	return conclusive(list.Filter(all, func(c HashComparison) bool {
		told := 0
		for _, members := range c.MembersByHash {
			told += len(members)
		}
		_, named := c.Minority(voters)
		return named || told == running && etcd.HasQuorum(told, voters)
	}), voters)
}

// conclusive leaves out the comparisons in which all agree, but for a member that differed before and has no
// hash in them: it may only be the slowest.
func conclusive(all []HashComparison, voters int) (kept []HashComparison) {
	for _, c := range all {
		if len(kept) > 0 && len(c.MembersByHash) == 1 {
			last := &kept[len(kept)-1]
			if minority, _ := last.Minority(voters); !c.agree(list.Map(minority, ListedMember.id)) {
				last.Repeated = true
				continue
			}
		}
		kept = append(kept, c)
	}
	return kept
}

func FirstRunningVersion(voters []ListedMember) string {
	if s, found := list.First(voters, ListedMember.IsRunning); found {
		return s.Replica.Agent.Binary
	}
	return ""
}

// KeysDiffer reports whether clients may get different values from different members.
func (w *Observation) KeysDiffer() bool { return (&Cluster{Observation: *w}).HasHashMismatch() }

// HasHashMismatch reports whether the newest comparison has found more than one hash.
func (w *Cluster) HasHashMismatch() bool {
	all := w.HashComparisons()
	_, open := w.UnresolvedHashMismatch()
	return open || len(all) > 0 && len(all[len(all)-1].MembersByHash) > 1
}

// MayHaveUniqueKeys reports whether the newest comparison has found keys on a member that no other one has,
// or may have: not every member took part in it.
func (w *Cluster) MayHaveUniqueKeys(id etcd.MemberID) bool {
	if _, open := w.UnresolvedHashMismatch(); open {
		return true
	}
	all := w.HashComparisons()
	if len(all) == 0 || len(all[len(all)-1].MembersByHash) < 2 {
		return false
	}
	for _, members := range all[len(all)-1].MembersByHash {
		if len(members) == 1 && members[0].Entry.ID == id {
			return true
		}
	}
	return false
}

// IsOutvoted reports whether the newest comparison names a member, and wrong whether its keys are
// known to be the wrong ones: two comparisons name it, and before them it agreed with the very members
// that outvote it now. One that joined since may have its keys from the member whose disk is bad.
func (w *Cluster) IsOutvoted(id etcd.MemberID) (outvoted, wrong bool) {
	all, voters := w.HashComparisons(), len(w.Voters())
	first := slices.IndexFunc(all, func(c HashComparison) bool { return c.Outvotes(id, voters) })
	if first < 0 || !all[len(all)-1].Outvotes(id, voters) {
		return false, false
	}
	majority := all[len(all)-1].majority(voters)
	agreed := slices.ContainsFunc(all[:first], func(c HashComparison) bool { return c.agree(append(majority, id)) })
	return true, agreed && first < len(all)-1
}

// majority are the members that have the hash of most.
func (c HashComparison) majority(voters int) []etcd.MemberID {
	for _, members := range c.MembersByHash {
		if etcd.HasQuorum(len(members), voters) {
			return list.Map(members, ListedMember.id)
		}
	}
	return nil
}

// agree reports whether all of these had the same hash.
func (c HashComparison) agree(ids []etcd.MemberID) bool {
	for _, members := range c.MembersByHash {
		if !slices.ContainsFunc(ids, func(id etcd.MemberID) bool {
			return !slices.ContainsFunc(members, func(s ListedMember) bool { return s.Entry.ID == id })
		}) {
			return true
		}
	}
	return false
}

// Minority are the members that disagree with a majority of all voters; named is false where there is
// none.
func (c HashComparison) Minority(voters int) (minority []ListedMember, named bool) {
	for _, members := range c.MembersByHash {
		if etcd.HasQuorum(len(members), voters) {
			named = true
		} else {
			minority = append(minority, members...)
		}
	}
	return minority, named
}

// Outvotes reports whether a majority disagrees with a member.
func (c HashComparison) Outvotes(id etcd.MemberID, voters int) bool {
	minority, named := c.Minority(voters)
	return named && slices.ContainsFunc(minority, func(s ListedMember) bool { return s.Entry.ID == id })
}

// FailedToHash reports whether a member has no hash of the last comparison that it was asked for.
func (s ListedMember) FailedToHash() bool {
	if !s.IsRunning() {
		return false
	}
	e := s.Replica.Agent.Etcd
	return e.Comparing != nil && e.Comparing.Round > 0 && !slices.ContainsFunc(e.Hashes, func(h memberapi.KeysHash) bool { return h.Round == e.Comparing.Round })
}

// UnresolvedHashMismatch is the newest revision at which two voters have different hashes, if that is after
// all comparisons that count.
func (w *Cluster) UnresolvedHashMismatch() (at memberapi.KeysHash, found bool) {
	all, _ := w.hashes()
	for _, c := range all {
		if len(c.MembersByHash) > 1 && hashedAfter(c.KeysHash, at) {
			at, found = c.KeysHash, true
		}
	}
	return at, found && !slices.ContainsFunc(w.HashComparisons(), func(c HashComparison) bool { return !hashedAfter(at, c.KeysHash) })
}

func hashedAfter(a, b memberapi.KeysHash) bool {
	return a.Revision > b.Revision || a.Revision == b.Revision && a.Round > b.Round
}

// Outvoted are the voters whose keys differed from those of a majority, and that no later comparison has cleared.
func (w *Observation) Outvoted() (named []etcd.MemberID) {
	if !w.HasQuorum() {
		return w.Record.Outvoted
	}
	now := &Cluster{Observation: *w}
	voters := now.Voters()
	var cleared []etcd.MemberID
	if _, open := now.UnresolvedHashMismatch(); !open {
		if all := now.HashComparisons(); len(all) > 0 {
			cleared = all[len(all)-1].majority(len(voters))
		}
	}
	for _, s := range voters {
		id := s.Entry.ID
		if outvoted, _ := now.IsOutvoted(id); outvoted || slices.Contains(w.Record.Outvoted, id) && !slices.Contains(cleared, id) {
			named = append(named, id)
		}
	}
	return named
}

// ReleaseLine is the release line of a release; empty when it is none.
func ReleaseLine(release string) string {
	v, err := etcd.ParseVersion(release)
	if err != nil {
		return ""
	}
	return v.Line()
}
