package plan

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// mostComplete is the voter whose log goes furthest: it holds all that any of those that
// are there could have acknowledged. Of equals the lowest ordinal that no other is preferred to.
func (f survey) mostComplete() (state.Member, bool) {
	var best state.Member
	found := false
	for _, m := range f.membersWithData {
		if !m.IsVoter() || m.Agent.Log == nil {
			continue
		}
		if !found || logAhead(*m.Agent.Log, *best.Agent.Log) || !logAhead(*best.Agent.Log, *m.Agent.Log) && f.prefers(m, best) {
			best, found = m, true
		}
	}
	return best, found
}

// prefers reports whether a member is a better survivor than another with the same log: by its keys, then by its claim.
func (f survey) prefers(m, other state.Member) bool {
	if f.differs(m) != f.differs(other) {
		return f.differs(other)
	}
	return state.LosesVolumeWithPod(other) && !state.LosesVolumeWithPod(m)
}

// chosenOr keeps to the member that was chosen, unless the best one has more: the request to survive
// may still reach it, and then there would be two clusters.
func (f survey) chosenOr(chosen etcd.MemberID, best state.Member) state.Member {
	for _, m := range f.membersWithData {
		if state.AuthorizedMemberID(m) == chosen && m.Agent.Log != nil && !logAhead(*best.Agent.Log, *m.Agent.Log) {
			return m
		}
	}
	return best
}

func logAhead(a, b memberapi.LogPosition) bool {
	return a.Term > b.Term || a.Term == b.Term && a.Index > b.Index
}
