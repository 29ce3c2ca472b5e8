package recovery

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// A member whose log is lost can never run again, but its database may be intact. After a loss of quorum, that
// database may have the only copy of some acknowledged writes.

// mostCompleteDatabase returns the member whose intact database has the highest applied index.
func mostCompleteDatabase(members []state.Member) (best state.Member, found bool) {
	var highestIndex uint64
	for _, m := range members {
		if database, intact := m.IntactDatabase(); intact && database.Index > highestIndex {
			best, found, highestIndex = m, true, database.Index
		}
	}
	return best, found
}

// databasesAhead returns the members whose intact databases have entries that every possible survivor lacks. It uses
// the agent's report or, for an unreachable member, the annotation on the PVC. An unreachable member without that
// annotation is not included.
func (s memberSurvey) databasesAhead() (ahead []state.Member) {
	for _, m := range s.undetermined {
		if m.HasUniqueWrites() {
			ahead = append(ahead, m.Member)
		}
	}
	best, ok := s.mostCompleteVoter()
	for _, m := range s.lost {
		if database, intact := m.IntactDatabase(); ok && intact && !best.HasEntriesThrough(database) {
			ahead = append(ahead, m.Member)
		}
	}
	return ahead
}

// learnerAhead returns the most advanced learner that has applied entries that no remaining voter has. Those entries
// were committed, because etcd applies no other entries, but a learner cannot be the survivor.
func (s memberSurvey) learnerAhead() (ahead state.Member, found bool) {
	best, ok := s.mostCompleteVoter()
	for _, m := range s.membersWithData {
		database := m.Agent.Database
		if !ok || m.IsVoter() || m.PVC == nil || database == nil || best.HasEntriesThrough(*database) {
			continue
		}
		if !found || database.Index > ahead.Agent.Database.Index {
			ahead, found = m, true
		}
	}
	return ahead, found
}

// wouldLoseWrites reports whether a database is known to have entries that every possible survivor lacks.
func (s memberSurvey) wouldLoseWrites() bool {
	_, ahead := s.learnerAhead()
	return ahead || len(s.databasesAhead()) > 0
}

// checkNoWritesLost blocks the recovery if the survivor lacks entries of an intact database or of a learner. It first
// records the finding on the PVCs of those databases.
func checkNoWritesLost(c *state.Cluster, survey memberSurvey, survivor state.Member) *decision.Decision {
	ahead := survey.databasesAhead()
	m, found := mostCompleteDatabase(ahead)
	if !found {
		return checkNoLearnerWritesLost(c, survey, survivor)
	}
	if unmarked := list.Filter(ahead, func(m state.Member) bool { return !m.HasUniqueWrites() }); len(unmarked) > 0 {
		return decision.Act(action.MarkUniqueWrites{Members: state.MemberNames(unmarked)}, reason.RecoveringFromSurvivor, fmt.Sprintf(
			"Noting on the PVCs of %s that they hold acknowledged writes which %s lacks.",
			list.Join(state.MemberNames(unmarked)), survivor.Name))
	}
	return reportWritesAtRisk(c, fmt.Sprintf("%s has the most complete log, and the database of %s goes further", survivor.Name, m.Name), m, ahead...).
		Note(m.NotReadyMessage())
}

// checkNoLearnerWritesLost blocks the recovery if the survivor lacks entries that a learner has applied.
func checkNoLearnerWritesLost(c *state.Cluster, s memberSurvey, survivor state.Member) *decision.Decision {
	learner, found := s.learnerAhead()
	if !found {
		return nil
	}
	return reportWritesAtRisk(c, fmt.Sprintf("%s is the voter with the most complete log, and the learner %s has more", survivor.Name, learner.Name), learner,
		learner)
}

// checkUnreachableWrites blocks the recovery while a member that is known to have unique writes does not answer.
func checkUnreachableWrites(survey memberSurvey) *decision.Decision {
	unreachable := list.Filter(list.Map(survey.undetermined, absentMember.member), state.Member.HasUniqueWrites)
	if len(unreachable) == 0 {
		return nil
	}
	names := list.Join(state.MemberNames(unreachable))
	return decision.Blocked(reason.QuorumLost,
		fmt.Sprintf("The recovery would lose acknowledged writes that only the database of %s has, and that member does not answer", names),
		state.AdviceFor(unreachable...)...).OrInspect(unreachable).Advise(state.WithVolumesOf(advice.AcceptLossOfWrites, unreachable...)).IfLasting()
}

// reportNoSurvivor explains how to restore a cluster in which no member can be the survivor.
func reportNoSurvivor(c *state.Cluster, cause string) *decision.Decision {
	d := decision.Blocked(reason.QuorumLost, cause+", so the cluster cannot be recovered from a member")
	if m, found := mostCompleteDatabase(c.Members); found {
		return d.Note(m.NotReadyMessage()).Advise(c.DatabaseRestoreAdvice(m).Proven())
	}
	return d.Advise(c.RestoreAdvice().Proven())
}

// reportWritesAtRisk offers to restore the database of the best member, or to give up the writes of all that are ahead of the survivor.
func reportWritesAtRisk(c *state.Cluster, evidence string, best state.Member, ahead ...state.Member) *decision.Decision {
	return decision.Blocked(reason.QuorumLost, "Recovery is blocked, because it would lose acknowledged writes. "+evidence,
		c.DatabaseRestoreAdvice(best).Proven(), state.WithVolumesOf(advice.AcceptLossOfWrites, ahead...).Proven())
}
