package plan

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// etcd does not notice a byte that flips in a value: it serves it, and every backup has it. But
// each compaction hashes all keys, at the same revision on every member, and so do the agents
// once a day where nothing is compacted (see rule_key_hashes_comparison.go). So a majority names the one
// whose keys are others.

// comparison is who has which hash at one revision.
type comparison struct {
	memberapi.KeysHash
	members map[uint32][]listedMember
	// repeated: a later one was made, and lacks the hash of a member that this one found to differ.
	repeated bool
}

// hashes gathers all that running voters remember, oldest first, and how many of them could have told.
// Only members of one release line are compared.
func (w *world) hashes() (all []comparison, running int) {
	voters := w.voters()
	if !slices.ContainsFunc(voters, func(s listedMember) bool { return s.runs() && len(s.at.Agent.Etcd.Hashes) > 0 }) {
		return nil, 0 // by far the most cases, and asked for often
	}
	found := map[memberapi.KeysHash]*comparison{}
	for _, s := range voters {
		if !s.runs() || lineOf(s.at.Agent.Binary) != lineOf(firstBinary(voters)) {
			continue
		}
		running++
		voted := map[memberapi.KeysHash]bool{} // who tells a hash twice is no majority
		for _, h := range s.at.Agent.Etcd.Hashes {
			at := memberapi.KeysHash{Revision: h.Revision, CompactRevision: h.CompactRevision, Round: h.Round}
			if voted[at] {
				continue
			}
			voted[at] = true
			if found[at] == nil {
				found[at] = &comparison{KeysHash: at, members: map[uint32][]listedMember{}}
			}
			found[at].members[h.Hash] = append(found[at].members[h.Hash], s)
		}
	}
	for _, c := range found {
		all = append(all, *c)
	}
	slices.SortFunc(all, func(a, b comparison) int {
		return cmp.Or(cmp.Compare(a.Revision, b.Revision), cmp.Compare(a.Round, b.Round), cmp.Compare(a.CompactRevision, b.CompactRevision))
	})
	return all, running
}

// comparisons are those that count, oldest first: a majority agrees, or all that run have told.
func (w *world) comparisons() []comparison {
	all, running := w.hashes()
	if len(all) == 0 {
		return nil
	}
	voters := len(w.voters())
	return conclusive(keep(all, func(c comparison) bool {
		told := 0
		for _, members := range c.members {
			told += len(members)
		}
		_, named := c.minority(voters)
		return named || told == running && etcd.HasQuorum(told, voters)
	}), voters)
}

// conclusive leaves out the comparisons in which all agree, but for a member that differed before and has no
// hash in them: it may only be the slowest.
func conclusive(all []comparison, voters int) (kept []comparison) {
	for _, c := range all {
		if len(kept) > 0 && len(c.members) == 1 {
			last := &kept[len(kept)-1]
			if minority, _ := last.minority(voters); !c.agree(collect(minority, listedMember.id)) {
				last.repeated = true
				continue
			}
		}
		kept = append(kept, c)
	}
	return kept
}

func firstBinary(voters []listedMember) string {
	if s, found := first(voters, listedMember.runs); found {
		return s.at.Agent.Binary
	}
	return ""
}

// KeysDiffer reports whether clients may get different values from different members.
func (w *Observation) KeysDiffer() bool { return (&world{Observation: *w}).keysDiffer() }

// keysDiffer reports whether the newest comparison has found more than one hash.
func (w *world) keysDiffer() bool {
	all := w.comparisons()
	_, open := w.openDifference()
	return open || len(all) > 0 && len(all[len(all)-1].members) > 1
}

// aloneWithKeys reports whether the newest comparison has found keys on a member that no other one has,
// or may have: not every member took part in it.
func (w *world) aloneWithKeys(id etcd.MemberID) bool {
	if _, open := w.openDifference(); open {
		return true
	}
	all := w.comparisons()
	if len(all) == 0 || len(all[len(all)-1].members) < 2 {
		return false
	}
	for _, members := range all[len(all)-1].members {
		if len(members) == 1 && members[0].entry.ID == id {
			return true
		}
	}
	return false
}

// outvoted reports whether the newest comparison names a member, and wrong whether its keys are
// known to be the wrong ones: two comparisons name it, and before them it agreed with the very members
// that outvote it now. One that joined since may have its keys from the member whose disk is bad.
func (w *world) outvoted(id etcd.MemberID) (outvoted, wrong bool) {
	all, voters := w.comparisons(), len(w.voters())
	first := slices.IndexFunc(all, func(c comparison) bool { return c.names(id, voters) })
	if first < 0 || !all[len(all)-1].names(id, voters) {
		return false, false
	}
	majority := all[len(all)-1].majority(voters)
	agreed := slices.ContainsFunc(all[:first], func(c comparison) bool { return c.agree(append(majority, id)) })
	return true, agreed && first < len(all)-1
}

// majority are the members that have the hash of most.
func (c comparison) majority(voters int) []etcd.MemberID {
	for _, members := range c.members {
		if etcd.HasQuorum(len(members), voters) {
			return collect(members, listedMember.id)
		}
	}
	return nil
}

// agree reports whether all of these had the same hash.
func (c comparison) agree(ids []etcd.MemberID) bool {
	for _, members := range c.members {
		if !slices.ContainsFunc(ids, func(id etcd.MemberID) bool {
			return !slices.ContainsFunc(members, func(s listedMember) bool { return s.entry.ID == id })
		}) {
			return true
		}
	}
	return false
}

// minority are the members that disagree with a majority of all voters; named is false where there is
// none.
func (c comparison) minority(voters int) (minority []listedMember, named bool) {
	for _, members := range c.members {
		if etcd.HasQuorum(len(members), voters) {
			named = true
		} else {
			minority = append(minority, members...)
		}
	}
	return minority, named
}

// names reports whether a majority disagrees with a member.
func (c comparison) names(id etcd.MemberID, voters int) bool {
	minority, named := c.minority(voters)
	return named && slices.ContainsFunc(minority, func(s listedMember) bool { return s.entry.ID == id })
}
