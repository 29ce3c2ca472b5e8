package plan

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// lostMember is an ordinal other than those that hold data.
type lostMember struct {
	state.Member
	// ids are all under which it may be known: by the lists of the others, by the mark
	// of its claim, by its agent.
	ids []etcd.MemberID
	// why it counts as lost.
	why string
}

// survey is what a cluster without a quorum consists of.
type survey struct {
	membersWithData    []state.Member
	unknown, lost, new []lostMember
	// foreign are listed, and none of the pods.
	foreign etcd.Members
	// outvoted: see Observation.Outvoted.
	outvoted []etcd.MemberID
}

// surveyMembers judges every ordinal, whatever any list says: lists may be of the past. A
// person's word counts where it names every ID of an ordinal that may be declared lost.
func (w *planner) surveyMembers(acknowledged []etcd.MemberID) survey {
	if w.Replace != 0 {
		acknowledged = append(slices.Clone(acknowledged), w.Replace)
	}
	f := survey{outvoted: w.Record.Outvoted}
	for _, m := range w.Members {
		one := lostMember{Member: m, ids: w.KnownIDs(m)}
		var found state.Verdict
		if found, one.why = w.DataVerdict(m); found == state.VerdictUnknown && w.mayBeDeclared(one) && one.named(acknowledged) {
			found, one.why = state.VerdictLost, "a person declares it lost"
		}
		switch found {
		case state.VerdictHasData:
			f.membersWithData = append(f.membersWithData, m)
		case state.VerdictUnknown:
			f.unknown = append(f.unknown, one)
		case state.VerdictLost:
			f.lost = append(f.lost, one)
		case state.VerdictNew:
			f.new = append(f.new, one)
		}
	}
	for _, listed := range w.MembersListedByAgents() {
		ours := slices.ContainsFunc(w.Members, func(m state.Member) bool { return slices.Contains(listed.PeerURLs, m.PeerURL) })
		if !ours && !slices.Contains(acknowledged, listed.ID) {
			f.foreign = append(f.foreign, listed)
		}
	}
	return f
}

// mayBeDeclared reports whether a person can declare a member lost by its ID. Not one that was seen to have more
// than all others, as the chosen survivor was: the declaration may be older than that answer.
func (w *planner) mayBeDeclared(one lostMember) bool {
	rec := w.Record.Restore
	chosen := rec.InProgress() && slices.Contains(one.ids, rec.Chosen)
	return len(one.ids) > 0 && !one.HasUniqueWrites() && !chosen
}

// named reports whether a person has declared all lost under which a member may be known.
func (f lostMember) named(acknowledged []etcd.MemberID) bool {
	return !slices.ContainsFunc(f.ids, func(id etcd.MemberID) bool { return !slices.Contains(acknowledged, id) })
}

// canComeBack reports whether something is left of a lost member that could run again: a
// pod, or a claim with its volume.
func (f lostMember) canComeBack() bool { return f.Pod != state.PodAbsent || f.Claim != nil }

// quorum names holders that are a quorum of a cluster that one of them lists: then
// none is lost.
func (f survey) quorum() []state.Member {
	for _, of := range f.membersWithData {
		voters := of.Agent.Listed.Voters()
		there := list.Filter(f.membersWithData, func(m state.Member) bool { _, ok := voters.ByID(state.AuthorizedMemberID(m)); return ok })
		if etcd.HasQuorum(len(there), len(voters)) {
			return there
		}
	}
	return nil
}

func (f lostMember) member() state.Member { return f.Member }

func (f lostMember) String() string { return string(f.Name) }

func lostNames(all []lostMember) string { return strings.Join(list.Map(all, lostMember.String), ", ") }
