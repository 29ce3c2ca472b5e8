package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// recoverFromSurvivor brings a cluster without a quorum back from one of its members. Nothing
// begins before every other member is there, or lost by evidence or by a person's
// word; nobody survives before those that are lost are out of reach. Then the
// ordinary rules take the cluster of one back to its size.
func recoverFromSurvivor(w *planner) *Decision {
	if !w.IsFormed() || w.Etcd.QuorumReadOK && !w.HasQuorum() {
		return nil
	}
	rec, r := w.Record.Restore, w.RestoreRequest
	switch {
	case rec.InProgress() && rec.Survivor:
		return w.continueRecovery(rec)
	case rec.InProgress():
		return nil
	case len(w.halted("")) > 0:
		return w.resumeEtcd(w.halted(""), "No recovery from a survivor is under way")
	case w.HasQuorum():
		return nil
	case r != nil && r.Survivor && !w.restoreDone(r):
		return w.beginRecovery(r)
	case r == nil && w.SurvivorWanted && w.LostLong:
		return w.requestRecovery()
	default:
		return nil
	}
}

// halted are the members whose agents say that etcd is halted, under another grant
// than one. With a quorum those that it does not count are none of them: they are
// cleared.
func (w *planner) halted(but string) []state.Member {
	return list.Filter(w.Members, func(m state.Member) bool {
		if m.Agent == nil || m.Agent.State != memberapi.StateHalted || m.Agent.Volume.Halted == but {
			return false
		}
		_, counted := w.Etcd.Members.ByID(state.AuthorizedMemberID(m))
		return counted || !w.Etcd.QuorumReadOK
	})
}

func (w *planner) resumeEtcd(members []state.Member, why string) *Decision {
	names := state.MemberNames(members)
	return act(action.HaltEtcd{Members: names, Grant: ""}, reason.RollingBackRestore, fmt.Sprintf("%s. Starting etcd on %s again.", why, list.Join(names)))
}

// beginRecovery records an EtcdRestore once it may begin.
func (w *planner) beginRecovery(r *state.RestoreRequest) *Decision {
	f := w.surveyMembers(r.Lost)
	if d := w.unrecoverable(f, r.Name); d != nil {
		return d
	}
	return act(action.BeginRestore{Name: r.Name, UID: r.UID, Epoch: w.Record.Epoch}, reason.RecoveringFromSurvivor, fmt.Sprintf("EtcdRestore %q: quorum is lost for good. Recovering the cluster from %s.", r.Name, oneOf(list.Filter(f.membersWithData, state.Member.IsVoter))))
}

func oneOf(ms []state.Member) string {
	if len(ms) == 1 {
		return string(ms[0].Name)
	}
	return "one of " + list.Join(state.MemberNames(ms))
}

// requestRecovery makes the EtcdRestore that a person would make, under the same
// conditions, and without anybody's word that a member is lost.
func (w *planner) requestRecovery() *Decision {
	f := w.surveyMembers(nil)
	if d := w.unrecoverable(f, ""); d != nil {
		if d.Outcome == OutcomeWait {
			return nil
		}
		return d
	}
	return act(action.CreateRestore{}, reason.RecoveringFromSurvivor, "Quorum is lost for good, and spec.quorumLoss is Survivor. Creating an EtcdRestore with spec.source: survivor.")
}

// continueRecovery carries a restore on from wherever it is.
func (w *planner) continueRecovery(rec *state.RestoreRecord) *Decision {
	if w.HasQuorum() {
		return w.completeRecovery(rec)
	}
	var acknowledged []etcd.MemberID
	if !w.restoreDeleted(rec) {
		acknowledged = w.RestoreRequest.Lost
	}
	f := w.surveyMembers(acknowledged)
	if w.survived(rec) {
		return w.awaitRecovered(rec, f)
	}
	if rec.Chosen == 0 && (w.restoreDeleted(rec) || len(f.quorum()) > 0) {
		return w.cancelUnneeded(rec)
	}
	if working := list.Filter(f.membersWithData, func(m state.Member) bool {
		return m.Agent.State != memberapi.StateHalted && m.Agent.Volume.Halted != ""
	}); len(working) > 0 {
		return wait(reason.RecoveringFromSurvivor, fmt.Sprintf("%s is becoming the new cluster.", list.Join(state.MemberNames(working))))
	}
	if w.noCandidate(f) && w.recoveryUnwanted(rec) {
		return w.cancelImpossible(rec)
	}
	if d := w.replacedByBackup(rec, f); d != nil {
		return d
	}
	if d := w.unrecoverable(f, rec.Name); d != nil {
		return d
	}
	return w.forceNewCluster(rec, f)
}

// replacedByBackup cancels a recovery that would do harm, once a backup is to be restored. Who is halted starts again then.
func (w *planner) replacedByBackup(rec *state.RestoreRecord, f survey) *Decision {
	if rec.Chosen != 0 || w.RestoreRequest.SupersededBy == "" {
		return nil
	}
	harm := "would lose acknowledged writes"
	if !f.losesWrites() {
		if !slices.ContainsFunc(f.membersWithData, f.differs) {
			return nil
		}
		harm = "might keep corrupt data"
	}
	return act(action.CancelRestore{Name: rec.Name}, reason.RollingBackRestore, fmt.Sprintf("EtcdRestore %q replaces EtcdRestore %q, which %s.", w.RestoreRequest.SupersededBy, rec.Name, harm))
}

// noCandidate reports whether nobody can survive any more: all members are known, and none that
// has data is a voter.
func (w *planner) noCandidate(f survey) bool {
	told := !slices.ContainsFunc(f.membersWithData, state.Member.LacksMemberList)
	return told && len(f.unknown) == 0 && len(f.foreign) == 0 && len(list.Filter(f.membersWithData, state.Member.IsVoter)) == 0
}

// recoveryUnwanted reports whether a person wants something else by now: has deleted the EtcdRestore,
// or applied one from a backup.
func (w *planner) recoveryUnwanted(rec *state.RestoreRecord) bool {
	return w.restoreDeleted(rec) || w.RestoreRequest.SupersededBy != ""
}

// cancelImpossible ends a restore from a survivor that can come to nothing any more.
func (w *planner) cancelImpossible(rec *state.RestoreRecord) *Decision {
	why := fmt.Sprintf("EtcdRestore %q was deleted", rec.Name)
	if !w.restoreDeleted(rec) {
		why = fmt.Sprintf("EtcdRestore %q replaces EtcdRestore %q", w.RestoreRequest.SupersededBy, rec.Name)
	}
	return w.cancel(rec, why, " Cancelling the recovery, which cannot be completed.")
}

// cancel lets etcd start again where it is halted, and then forgets the restore.
func (w *planner) cancel(rec *state.RestoreRecord, why, more string) *Decision {
	if halted := w.halted(""); len(halted) > 0 {
		return w.resumeEtcd(halted, why)
	}
	return act(action.CancelRestore{Name: rec.Name}, reason.RollingBackRestore, why+"."+more)
}

// survived reports whether a member says that it has become a cluster of its own.
func (w *planner) survived(rec *state.RestoreRecord) bool {
	return len(w.MembersReporting(func(_ state.Member, r memberapi.Report) bool { return r.Volume.Survived == rec.UID })) > 0
}

// awaitRecovered is a cluster that has survived and gives no answer: not yet, or not any more,
// since it has lost its quorum once more. A grant is good for one time.
func (w *planner) awaitRecovered(rec *state.RestoreRecord, f survey) *Decision {
	there := f.quorum()
	if len(there) == 0 {
		there = list.Filter(f.membersWithData, func(m state.Member) bool { return m.Agent.Volume.Survived == rec.UID && m.IsOpeningDatabase() })
	}
	if len(there) > 0 {
		return wait(reason.RecoveringFromSurvivor, fmt.Sprintf("Waiting for %s to serve the recovered data.", list.Join(state.MemberNames(there))))
	}
	if d := w.quorumPossible(f); d != nil {
		return d
	}
	if w.recoveryUnwanted(rec) {
		return w.cancelImpossible(rec)
	}
	return w.awaitSilent(f, fmt.Sprintf("Quorum was lost again after EtcdRestore %q. Bring the members back. If one will never run again, delete the EtcdRestore and apply another one.", rec.Name))
}

// cancelUnneeded ends a restore from a survivor that was deleted, or is not needed.
func (w *planner) cancelUnneeded(rec *state.RestoreRecord) *Decision {
	why := fmt.Sprintf("EtcdRestore %q was deleted before the recovery", rec.Name)
	if !w.restoreDeleted(rec) {
		why = fmt.Sprintf("EtcdRestore %q is not needed: the members that are back are a quorum", rec.Name)
	}
	return w.cancel(rec, why, "")
}

// forceNewCluster stops those that are there, picks the one that has most, puts the lost ones
// out of reach, and lets it survive.
func (w *planner) forceNewCluster(rec *state.RestoreRecord, f survey) *Decision {
	if others := w.halted(rec.UID); len(others) > 0 {
		return w.resumeEtcd(others, "They were stopped for an earlier EtcdRestore")
	}
	if running := list.Filter(f.membersWithData, func(m state.Member) bool { return m.Agent.State != memberapi.StateHalted }); len(running) > 0 {
		return act(action.HaltEtcd{Members: state.MemberNames(running), Grant: rec.UID}, reason.RecoveringFromSurvivor, fmt.Sprintf("EtcdRestore %q: stopping etcd on %s to compare the logs.", rec.Name, list.Join(state.MemberNames(running))))
	}
	if blank := list.Filter(f.membersWithData, func(m state.Member) bool { return m.Agent.Log == nil || len(m.Agent.Listed) == 0 }); len(blank) > 0 {
		return blocked(reason.QuorumLost, fmt.Sprintf("Recovery is blocked: the etcd log or the member list of %s cannot be read. See why with kubectl logs. To cancel the recovery, delete EtcdRestore %q.", list.Join(state.MemberNames(blank)), rec.Name))
	}
	best, ok := f.mostComplete()
	if !ok {
		return w.noSurvivor("No voter is left")
	}
	best = f.chosenOr(rec.Chosen, best)
	if d := f.outvotedAhead(best, rec.Chosen); d != nil {
		return d
	}
	if d := w.wouldLoseWrites(f, best); d != nil {
		return d
	}
	if d := w.fenceLostMembers(rec, f, best); d != nil {
		return d
	}
	return act(action.ForceNewCluster{Name: best.Name, ID: state.AuthorizedMemberID(best), Grant: rec.UID, Log: *best.Agent.Log}, reason.RecoveringFromSurvivor,
		fmt.Sprintf("Recovering the cluster from %s, whose log is the most complete (term %d, index %d). The other members start again on new volumes.%s", best.Name, best.Agent.Log.Term, best.Agent.Log.Index, f.warning()))
}

// fenceLostMembers gives lost members up one after the other, and waits for their pods to
// end: an old member that came back with another one would be a second cluster.
func (w *planner) fenceLostMembers(rec *state.RestoreRecord, f survey, best state.Member) *Decision {
	leaving := list.Filter(f.lost, lostMember.terminating)
	for _, one := range f.lost {
		if one.canComeBack() && !one.terminating() {
			return act(action.DeleteLostMember{Name: one.Name}, reason.RecoveringFromSurvivor, fmt.Sprintf("EtcdRestore %q: %s is lost (%s). Deleting its PVC and its pod, so that it cannot come back beside %s.", rec.Name, one, one.why, best.Name))
		}
	}
	if len(leaving) > 0 {
		return awaitStop(list.Map(leaving, lostMember.member), reason.RecoveringFromSurvivor, fmt.Sprintf("The recovery from %s begins once the pods of %s have stopped. Do not delete them by force: they may still run.", best.Name, lostNames(leaving)))
	}
	if len(f.new) > 0 {
		return wait(reason.RecoveringFromSurvivor, fmt.Sprintf("The recovery from %s begins once the new pods of %s report that their volumes are empty.", best.Name, lostNames(f.new)))
	}
	return nil
}

// terminating reports whether nothing is left to delete of what is in reach.
func (f lostMember) terminating() bool {
	return f.canComeBack() && (f.Pod == state.PodTerminating || f.Pod == state.PodAbsent) && (f.Claim == nil || f.Claim.Deleting)
}

// completeRecovery sees the cluster through that has a quorum again: by itself, or since one
// has survived.
func (w *planner) completeRecovery(rec *state.RestoreRecord) *Decision {
	if rec.Chosen == 0 {
		return w.cancel(rec, fmt.Sprintf("EtcdRestore %q is not needed: the cluster has a quorum", rec.Name), "")
	}
	halted := list.Filter(w.Members, func(m state.Member) bool { return m.Agent != nil && m.Agent.State == memberapi.StateHalted })
	if len(halted) > 0 || !w.allServe() {
		return nil
	}
	return act(action.CompleteRestore{Name: rec.Name}, reason.Formed, fmt.Sprintf("EtcdRestore %q is complete: all members serve the recovered data.", rec.Name))
}
