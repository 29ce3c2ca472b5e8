package recovery

import (
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// mostCompleteVoter returns the voter with the most up-to-date log, which has every write that the reachable members
// could have acknowledged. Ties are broken by isBetterSurvivor, and then by the lowest ordinal.
func (s memberSurvey) mostCompleteVoter() (state.Member, bool) {
	var best state.Member
	found := false
	for _, m := range s.membersWithData {
		if !m.IsVoter() || m.Agent.Log == nil || s.wentBackInTime(m) {
			continue
		}
		if !found || isLogAhead(*m.Agent.Log, *best.Agent.Log) || !isLogAhead(*best.Agent.Log, *m.Agent.Log) && s.isBetterSurvivor(m, best) {
			best, found = m, true
		}
	}
	return best, found
}

// wentBackInTime reports whether a member of a held cluster cannot reach the revision of another voter, even if each entry that it has yet
// to apply is a write. Members on older volumes may have held an election, so their later term says nothing.
func (s memberSurvey) wentBackInTime(m state.Member) bool {
	database, log := m.Agent.Database, m.Agent.Log
	isClusterHeld := slices.ContainsFunc(s.membersWithData, func(other state.Member) bool { return other.Provenance().Holds() })
	if database == nil || !isClusterHeld {
		return false
	}

	reachable := database.Revision + int64(max(log.Index, database.Index)-database.Index)
	return slices.ContainsFunc(s.membersWithData, func(other state.Member) bool { return other.IsVoter() && other.Revision() > reachable })
}

// isBetterSurvivor compares two members with equal logs. It prefers one that was not outvoted, and then one whose
// volume outlives its pod.
func (s memberSurvey) isBetterSurvivor(m, other state.Member) bool {
	if s.wasOutvoted(m) != s.wasOutvoted(other) {
		return s.wasOutvoted(other)
	}
	return state.LosesVolumeWithPod(other) && !state.LosesVolumeWithPod(m)
}

// preferChosen returns the previously chosen survivor, unless best has a more complete log. The earlier request to
// force a new cluster may still reach the chosen member, so changing the choice could create two clusters.
func (s memberSurvey) preferChosen(chosen etcd.MemberID, best state.Member) state.Member {
	for _, m := range s.membersWithData {
		if state.AuthorizedMemberID(m) == chosen && m.Agent.Log != nil && !isLogAhead(*best.Agent.Log, *m.Agent.Log) {
			return m
		}
	}
	return best
}

func isLogAhead(a, b memberapi.LogPosition) bool {
	return a.Term > b.Term || a.Term == b.Term && a.Index > b.Index
}
