package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// A member whose log is lost never runs again, but the database beside the log may be whole. Without a
// quorum it may be the only place where acknowledged writes are left.

// wholeDatabase is how far the database goes of a member whose log is lost; false where there is none
// that could be restored.
func (m Member) wholeDatabase() (memberapi.DatabasePosition, bool) {
	if !m.dataGone() || m.Claim == nil || m.Agent.Database == nil || m.Agent.Database.Index == 0 {
		return memberapi.DatabasePosition{}, false
	}
	return *m.Agent.Database, true
}

// mostCompleteDatabase is the member with the whole database that goes furthest.
func mostCompleteDatabase(all []Member) (best Member, found bool) {
	var most uint64
	for _, m := range all {
		if d, whole := m.wholeDatabase(); whole && d.Index > most {
			best, found, most = m, true, d.Index
		}
	}
	return best, found
}

// includes reports whether a member whose etcd is stopped has all that a database has applied. A log that
// ends in a later term proves nothing: that entry may come from a leader that knew less.
func (m Member) includes(d memberapi.DatabasePosition) bool {
	own, log := m.Agent.Database, m.Agent.Log
	return own != nil && own.Index >= d.Index || log != nil && log.Term == d.Term && log.Index >= d.Index
}

// hasUniqueWrites reports whether a member's database was seen to hold writes with which nobody could survive.
func (m Member) hasUniqueWrites() bool { return m.Claim != nil && m.Claim.UniqueWrites }

// databasesAhead are the members whose whole databases hold more than any member that could survive, as they say or,
// if they are silent, as is noted on their claims. It is nobody who says nothing and of whom nothing is noted.
func (f survey) databasesAhead() (more []Member) {
	for _, one := range f.unknown {
		if one.hasUniqueWrites() {
			more = append(more, one.Member)
		}
	}
	best, ok := f.mostComplete()
	for _, one := range f.lost {
		if d, whole := one.wholeDatabase(); ok && whole && !best.includes(d) {
			more = append(more, one.Member)
		}
	}
	return more
}

// learnerAhead is a learner that has applied what no voter that is left has. It cannot survive, and only
// committed writes are applied.
func (f survey) learnerAhead() (ahead Member, found bool) {
	best, ok := f.mostComplete()
	for _, m := range f.holders {
		d := m.Agent.Database
		if !ok || m.votes() || m.Claim == nil || d == nil || best.includes(*d) {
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

// restorable says how the cluster comes back with what a member's database holds.
func (m Member) restorable() string {
	return m.Why() + ". " + m.databaseAdvice()
}

func (m Member) databaseAdvice() string {
	return fmt.Sprintf("Its database can be read, up to revision %d. To bring the cluster back with that data, apply an EtcdRestore with source: backup and backup: {store: {url: \"volume://%s\"}, file: data/member/snap/db}.",
		m.Agent.Database.Revision, m.Claim.Name)
}

// wouldLoseWrites refuses a survivor that lacks what a whole database holds.
func (w *world) wouldLoseWrites(f survey, best Member) *Decision {
	more := f.databasesAhead()
	m, found := mostCompleteDatabase(more)
	if !found {
		return f.wouldLoseLearnerWrites(best)
	}
	if unmarked := keep(more, func(m Member) bool { return !m.hasUniqueWrites() }); len(unmarked) > 0 {
		return act(MarkUniqueWrites{memberNames(unmarked)}, ReasonRecovering, fmt.Sprintf("Noting on the PVCs of %s that they hold acknowledged writes which %s lacks.", join(memberNames(unmarked)), best.Name))
	}
	return blocked(ReasonQuorumLost, fmt.Sprintf("Recovery is blocked, because it would lose acknowledged writes: %s has the most complete log, and the database of %s goes further. %s Only if you accept the loss of these writes, delete the PVCs and the pods of %s.", best.Name, m.Name, m.restorable(), join(memberNames(more))))
}

// wouldLoseLearnerWrites refuses a survivor that lacks what a learner holds.
func (f survey) wouldLoseLearnerWrites(best Member) *Decision {
	m, found := f.learnerAhead()
	if !found {
		return nil
	}
	return blocked(ReasonQuorumLost, fmt.Sprintf("Recovery is blocked, because it would lose acknowledged writes: %s is the voter with the most complete log, and the learner %s has more. %s Only if you accept the loss of these writes, delete the PVC and the pod of %s.", best.Name, m.Name, m.databaseAdvice(), m.Name))
}

// silentWithWrites refuses a survivor while a member is silent that had more than any other.
func (w *world) silentWithWrites(f survey) *Decision {
	silent := keep(collect(f.unknown, lostMember.member), Member.hasUniqueWrites)
	if len(silent) == 0 {
		return nil
	}
	names := join(memberNames(silent))
	return blocked(ReasonQuorumLost, fmt.Sprintf("Recovery is blocked, because it would lose acknowledged writes: the database of %s has writes that the log of no member has. Now it does not answer. Find the cause with kubectl describe pod, and fix it. Only if you accept the loss of these writes, delete the PVC and the pod of %s.", names, names))
}

// noSurvivor says how a cluster comes back of which no member can survive.
func (w *world) noSurvivor(why string) *Decision {
	way := "Restore a backup: apply an EtcdRestore with spec.source: backup (docs/restore.md)."
	if m, found := mostCompleteDatabase(w.Members); found {
		way = m.restorable()
	}
	return blocked(ReasonQuorumLost, fmt.Sprintf("%s, so the cluster cannot be recovered from a member. %s", why, way))
}
