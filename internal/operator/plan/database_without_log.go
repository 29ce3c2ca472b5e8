package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// A member whose log is lost never runs again, but the database beside the log may be whole. Without a
// quorum it may be the only place where acknowledged writes are left.

// mostCompleteDatabase is the member with the whole database that goes furthest.
func mostCompleteDatabase(all []state.Member) (best state.Member, found bool) {
	var most uint64
	for _, m := range all {
		if d, whole := m.IntactDatabase(); whole && d.Index > most {
			best, found, most = m, true, d.Index
		}
	}
	return best, found
}

// databasesAhead are the members whose whole databases hold more than any member that could survive, as they say or,
// if they are silent, as is noted on their claims. It is nobody who says nothing and of whom nothing is noted.
func (f survey) databasesAhead() (more []state.Member) {
	for _, one := range f.unknown {
		if one.HasUniqueWrites() {
			more = append(more, one.Member)
		}
	}
	best, ok := f.mostComplete()
	for _, one := range f.lost {
		if d, whole := one.IntactDatabase(); ok && whole && !best.HasEntriesThrough(d) {
			more = append(more, one.Member)
		}
	}
	return more
}

// learnerAhead is a learner that has applied what no voter that is left has. It cannot survive, and only
// committed writes are applied.
func (f survey) learnerAhead() (ahead state.Member, found bool) {
	best, ok := f.mostComplete()
	for _, m := range f.membersWithData {
		d := m.Agent.Database
		if !ok || m.IsVoter() || m.Claim == nil || d == nil || best.HasEntriesThrough(*d) {
			continue
		}
		if !found || d.Index > ahead.Agent.Database.Index {
			ahead, found = m, true
		}
	}
	return ahead, found
}

// losesWrites reports whether a database is known to hold more than any member that could survive.
func (f survey) losesWrites() bool {
	_, ahead := f.learnerAhead()
	return ahead || len(f.databasesAhead()) > 0
}

// wouldLoseWrites refuses a survivor that lacks what a whole database holds.
func (w *planner) wouldLoseWrites(f survey, best state.Member) *Decision {
	more := f.databasesAhead()
	m, found := mostCompleteDatabase(more)
	if !found {
		return f.wouldLoseLearnerWrites(best)
	}
	if unmarked := list.Filter(more, func(m state.Member) bool { return !m.HasUniqueWrites() }); len(unmarked) > 0 {
		return act(action.MarkUniqueWrites{Members: state.MemberNames(unmarked)}, reason.RecoveringFromSurvivor, fmt.Sprintf("Noting on the PVCs of %s that they hold acknowledged writes which %s lacks.", list.Join(state.MemberNames(unmarked)), best.Name))
	}
	return blocked(reason.QuorumLost, fmt.Sprintf("Recovery is blocked, because it would lose acknowledged writes: %s has the most complete log, and the database of %s goes further. %s Only if you accept the loss of these writes, delete the PVCs and the pods of %s.", best.Name, m.Name, m.RestorableMessage(), list.Join(state.MemberNames(more))))
}

// wouldLoseLearnerWrites refuses a survivor that lacks what a learner holds.
func (f survey) wouldLoseLearnerWrites(best state.Member) *Decision {
	m, found := f.learnerAhead()
	if !found {
		return nil
	}
	return blocked(reason.QuorumLost, fmt.Sprintf("Recovery is blocked, because it would lose acknowledged writes: %s is the voter with the most complete log, and the learner %s has more. %s Only if you accept the loss of these writes, delete the PVC and the pod of %s.", best.Name, m.Name, m.DatabaseRestoreAdvice(), m.Name))
}

// silentWithWrites refuses a survivor while a member is silent that had more than any other.
func (w *planner) silentWithWrites(f survey) *Decision {
	silent := list.Filter(list.Map(f.unknown, lostMember.member), state.Member.HasUniqueWrites)
	if len(silent) == 0 {
		return nil
	}
	names := list.Join(state.MemberNames(silent))
	return blocked(reason.QuorumLost, fmt.Sprintf("Recovery is blocked, because it would lose acknowledged writes: the database of %s has writes that the log of no member has. Now it does not answer. Find the cause with kubectl describe pod, and fix it. Only if you accept the loss of these writes, delete the PVC and the pod of %s.", names, names))
}

// noSurvivor says how a cluster comes back of which no member can survive.
func (w *planner) noSurvivor(why string) *Decision {
	way := "Restore a backup: apply an EtcdRestore with spec.source: backup (docs/restore.md)."
	if m, found := mostCompleteDatabase(w.Members); found {
		way = m.RestorableMessage()
	}
	return blocked(reason.QuorumLost, fmt.Sprintf("%s, so the cluster cannot be recovered from a member. %s", why, way))
}
