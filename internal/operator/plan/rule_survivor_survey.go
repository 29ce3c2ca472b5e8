package plan

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// lostMember is an ordinal other than those that hold data.
type lostMember struct {
	Member
	// ids are all under which it may be known: by the lists of the others, by the mark
	// of its claim, by its agent.
	ids []etcd.MemberID
	// why it counts as lost.
	why string
}

// survey is what a cluster without a quorum consists of.
type survey struct {
	holders            []Member
	unknown, lost, new []lostMember
	// foreign are listed, and none of the pods.
	foreign etcd.Members
	// outvoted: see Observation.Outvoted.
	outvoted []etcd.MemberID
}

// surveyMembers judges every ordinal, whatever any list says: lists may be of the past. A
// person's word counts where it names every ID of an ordinal that may be declared lost.
func (w *world) surveyMembers(acknowledged []etcd.MemberID) survey {
	if w.Replace != 0 {
		acknowledged = append(slices.Clone(acknowledged), w.Replace)
	}
	f := survey{outvoted: w.Record.Outvoted}
	for _, m := range w.Members {
		one := lostMember{Member: m, ids: w.idsOf(m)}
		var found verdict
		if found, one.why = w.verdictOf(m); found == verdictUnknown && w.mayBeDeclared(one) && one.named(acknowledged) {
			found, one.why = verdictLost, "a person declares it lost"
		}
		switch found {
		case verdictHasData:
			f.holders = append(f.holders, m)
		case verdictUnknown:
			f.unknown = append(f.unknown, one)
		case verdictLost:
			f.lost = append(f.lost, one)
		case verdictNew:
			f.new = append(f.new, one)
		}
	}
	for _, listed := range w.everListed() {
		ours := slices.ContainsFunc(w.Members, func(m Member) bool { return slices.Contains(listed.PeerURLs, m.PeerURL) })
		if !ours && !slices.Contains(acknowledged, listed.ID) {
			f.foreign = append(f.foreign, listed)
		}
	}
	return f
}

// everListed are all members that any agent lists.
func (w *world) everListed() etcd.Members {
	var all etcd.Members
	for _, m := range w.Members {
		if m.Agent == nil {
			continue
		}
		for _, listed := range m.Agent.Listed {
			if _, known := all.ByID(listed.ID); !known {
				all = append(all, listed)
			}
		}
	}
	return all
}

func (w *world) idsOf(m Member) []etcd.MemberID {
	ids := []etcd.MemberID{claimMember(m), authorizedMember(m)}
	for _, listed := range w.everListed() {
		if slices.Contains(listed.PeerURLs, m.PeerURL) {
			ids = append(ids, listed.ID)
		}
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id etcd.MemberID) bool { return id == 0 })
}

// mayBeDeclared reports whether a person can declare a member lost by its ID. Not one that was seen to have more
// than all others, as the chosen survivor was: the declaration may be older than that answer.
func (w *world) mayBeDeclared(one lostMember) bool {
	rec := w.Record.Restore
	chosen := rec.active() && slices.Contains(one.ids, rec.Chosen)
	return len(one.ids) > 0 && !one.hasUniqueWrites() && !chosen
}

// named reports whether a person has declared all lost under which a member may be known.
func (f lostMember) named(acknowledged []etcd.MemberID) bool {
	return !slices.ContainsFunc(f.ids, func(id etcd.MemberID) bool { return !slices.Contains(acknowledged, id) })
}

// canComeBack reports whether something is left of a lost member that could run again: a
// pod, or a claim with its volume.
func (f lostMember) canComeBack() bool { return f.Pod != PodAbsent || f.Claim != nil }

// opensDatabase reports whether etcd is opening its database: it lists nobody yet.
func (m Member) opensDatabase() bool {
	return m.Agent.State == memberapi.StateStarting && len(m.Agent.Listed) == 0
}

// quorum names holders that are a quorum of a cluster that one of them lists: then
// none is lost.
func (f survey) quorum() []Member {
	for _, of := range f.holders {
		voters := of.Agent.Listed.Voters()
		there := keep(f.holders, func(m Member) bool { _, ok := voters.ByID(authorizedMember(m)); return ok })
		if etcd.HasQuorum(len(there), len(voters)) {
			return there
		}
	}
	return nil
}

func (f lostMember) member() Member { return f.Member }

func (f lostMember) String() string { return string(f.Name) }

func lostNames(all []lostMember) string { return strings.Join(collect(all, lostMember.String), ", ") }
