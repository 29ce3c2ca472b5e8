package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// survivor brings a cluster without a quorum back from one of its members. Nothing
// begins before every other member is there, or lost by evidence or by a person's
// word; nobody survives before those that are lost are out of reach. Then the
// ordinary rules take the cluster of one back to its size.
func survivor(w *world) *Decision {
	if !w.formed() || w.Etcd.Reached && !w.hasQuorum() {
		return nil
	}
	rec, r := w.Record.Restore, w.Request
	switch {
	case rec.active() && rec.Survivor:
		return w.continueRecovery(rec)
	case rec.active():
		return nil
	case len(w.halted("")) > 0:
		return w.resumeEtcd(w.halted(""), "No recovery from a survivor is under way")
	case w.hasQuorum():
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
func (w *world) halted(but string) []Member {
	return keep(w.Members, func(m Member) bool {
		if m.Agent == nil || m.Agent.State != memberapi.StateHalted || m.Agent.Volume.Halted == but {
			return false
		}
		_, counted := w.Etcd.Members.ByID(authorizedMember(m))
		return counted || !w.Etcd.Reached
	})
}

func (w *world) resumeEtcd(members []Member, why string) *Decision {
	names := memberNames(members)
	return act(HaltEtcd{names, ""}, ReasonRollingBackRestore, fmt.Sprintf("%s. Starting etcd on %s again.", why, join(names)))
}

// beginRecovery records an EtcdRestore once it may begin.
func (w *world) beginRecovery(r *Request) *Decision {
	f := w.surveyMembers(r.Lost)
	if d := w.unrecoverable(f, r.Name); d != nil {
		return d
	}
	return act(BeginRestore{r.Name, r.UID, w.Record.Epoch}, ReasonRecovering, fmt.Sprintf("EtcdRestore %q: quorum is lost for good. Recovering the cluster from %s.", r.Name, oneOf(keep(f.holders, Member.votes))))
}

func oneOf(ms []Member) string {
	if len(ms) == 1 {
		return string(ms[0].Name)
	}
	return "one of " + join(memberNames(ms))
}

// requestRecovery makes the EtcdRestore that a person would make, under the same
// conditions, and without anybody's word that a member is lost.
func (w *world) requestRecovery() *Decision {
	f := w.surveyMembers(nil)
	if d := w.unrecoverable(f, ""); d != nil {
		if d.Outcome == OutcomeWait {
			return nil
		}
		return d
	}
	return act(CreateRestore{}, ReasonRecovering, "Quorum is lost for good, and spec.quorumLoss is Survivor. Creating an EtcdRestore with spec.source: survivor.")
}

// continueRecovery carries a restore on from wherever it is.
func (w *world) continueRecovery(rec *RestoreRecord) *Decision {
	if w.hasQuorum() {
		return w.completeRecovery(rec)
	}
	var acknowledged []etcd.MemberID
	if !w.restoreDeleted(rec) {
		acknowledged = w.Request.Lost
	}
	f := w.surveyMembers(acknowledged)
	if w.survived(rec) {
		return w.awaitRecovered(rec, f)
	}
	if rec.Chosen == 0 && (w.restoreDeleted(rec) || len(f.quorum()) > 0) {
		return w.cancelUnneeded(rec)
	}
	if working := keep(f.holders, func(m Member) bool { return m.Agent.State != memberapi.StateHalted && m.Agent.Volume.Halted != "" }); len(working) > 0 {
		return wait(ReasonRecovering, fmt.Sprintf("%s is becoming the new cluster.", join(memberNames(working))))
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
func (w *world) replacedByBackup(rec *RestoreRecord, f survey) *Decision {
	if rec.Chosen != 0 || w.Request.Instead == "" {
		return nil
	}
	harm := "would lose acknowledged writes"
	if !f.losesWrites() {
		if !slices.ContainsFunc(f.holders, f.differs) {
			return nil
		}
		harm = "might keep corrupt data"
	}
	return act(CancelRestore{rec.Name}, ReasonRollingBackRestore, fmt.Sprintf("EtcdRestore %q replaces EtcdRestore %q, which %s.", w.Request.Instead, rec.Name, harm))
}

// noCandidate reports whether nobody can survive any more: all members are known, and none that
// has data is a voter.
func (w *world) noCandidate(f survey) bool {
	told := !slices.ContainsFunc(f.holders, Member.listsNobody)
	return told && len(f.unknown) == 0 && len(f.foreign) == 0 && len(keep(f.holders, Member.votes)) == 0
}

// recoveryUnwanted reports whether a person wants something else by now: has deleted the EtcdRestore,
// or applied one from a backup.
func (w *world) recoveryUnwanted(rec *RestoreRecord) bool {
	return w.restoreDeleted(rec) || w.Request.Instead != ""
}

// cancelImpossible ends a restore from a survivor that can come to nothing any more.
func (w *world) cancelImpossible(rec *RestoreRecord) *Decision {
	why := fmt.Sprintf("EtcdRestore %q was deleted", rec.Name)
	if !w.restoreDeleted(rec) {
		why = fmt.Sprintf("EtcdRestore %q replaces EtcdRestore %q", w.Request.Instead, rec.Name)
	}
	return w.cancel(rec, why, " Cancelling the recovery, which cannot be completed.")
}

// cancel lets etcd start again where it is halted, and then forgets the restore.
func (w *world) cancel(rec *RestoreRecord, why, more string) *Decision {
	if halted := w.halted(""); len(halted) > 0 {
		return w.resumeEtcd(halted, why)
	}
	return act(CancelRestore{rec.Name}, ReasonRollingBackRestore, why+"."+more)
}

// survived reports whether a member says that it has become a cluster of its own.
func (w *world) survived(rec *RestoreRecord) bool {
	return len(w.reports(func(_ Member, r memberapi.Report) bool { return r.Volume.Survived == rec.UID })) > 0
}

// awaitRecovered is a cluster that has survived and gives no answer: not yet, or not any more,
// since it has lost its quorum once more. A grant is good for one time.
func (w *world) awaitRecovered(rec *RestoreRecord, f survey) *Decision {
	there := f.quorum()
	if len(there) == 0 {
		there = keep(f.holders, func(m Member) bool { return m.Agent.Volume.Survived == rec.UID && m.opensDatabase() })
	}
	if len(there) > 0 {
		return wait(ReasonRecovering, fmt.Sprintf("Waiting for %s to serve the recovered data.", join(memberNames(there))))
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
func (w *world) cancelUnneeded(rec *RestoreRecord) *Decision {
	why := fmt.Sprintf("EtcdRestore %q was deleted before the recovery", rec.Name)
	if !w.restoreDeleted(rec) {
		why = fmt.Sprintf("EtcdRestore %q is not needed: the members that are back are a quorum", rec.Name)
	}
	return w.cancel(rec, why, "")
}

// forceNewCluster stops those that are there, picks the one that has most, puts the lost ones
// out of reach, and lets it survive.
func (w *world) forceNewCluster(rec *RestoreRecord, f survey) *Decision {
	if others := w.halted(rec.UID); len(others) > 0 {
		return w.resumeEtcd(others, "They were stopped for an earlier EtcdRestore")
	}
	if running := keep(f.holders, func(m Member) bool { return m.Agent.State != memberapi.StateHalted }); len(running) > 0 {
		return act(HaltEtcd{memberNames(running), rec.UID}, ReasonRecovering, fmt.Sprintf("EtcdRestore %q: stopping etcd on %s to compare the logs.", rec.Name, join(memberNames(running))))
	}
	if blank := keep(f.holders, func(m Member) bool { return m.Agent.Log == nil || len(m.Agent.Listed) == 0 }); len(blank) > 0 {
		return blocked(ReasonQuorumLost, fmt.Sprintf("Recovery is blocked: the etcd log or the member list of %s cannot be read. See why with kubectl logs. To cancel the recovery, delete EtcdRestore %q.", join(memberNames(blank)), rec.Name))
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
	return act(ForceNewCluster{best.Name, authorizedMember(best), rec.UID, *best.Agent.Log}, ReasonRecovering,
		fmt.Sprintf("Recovering the cluster from %s, whose log is the most complete (term %d, index %d). The other members start again on new volumes.%s", best.Name, best.Agent.Log.Term, best.Agent.Log.Index, f.warning()))
}

// fenceLostMembers gives lost members up one after the other, and waits for their pods to
// end: an old member that came back with another one would be a second cluster.
func (w *world) fenceLostMembers(rec *RestoreRecord, f survey, best Member) *Decision {
	leaving := keep(f.lost, lostMember.terminating)
	for _, one := range f.lost {
		if one.canComeBack() && !one.terminating() {
			return act(DeleteLostMember{one.Name}, ReasonRecovering, fmt.Sprintf("EtcdRestore %q: %s is lost (%s). Deleting its PVC and its pod, so that it cannot come back beside %s.", rec.Name, one, one.why, best.Name))
		}
	}
	if len(leaving) > 0 {
		return awaitStop(collect(leaving, lostMember.member), ReasonRecovering, fmt.Sprintf("The recovery from %s begins once the pods of %s have stopped. Do not delete them by force: they may still run.", best.Name, lostNames(leaving)))
	}
	if len(f.new) > 0 {
		return wait(ReasonRecovering, fmt.Sprintf("The recovery from %s begins once the new pods of %s report that their volumes are empty.", best.Name, lostNames(f.new)))
	}
	return nil
}

// terminating reports whether nothing is left to delete of what is in reach.
func (f lostMember) terminating() bool {
	return f.canComeBack() && (f.Pod == PodTerminating || f.Pod == PodAbsent) && (f.Claim == nil || f.Claim.Deleting)
}

// completeRecovery sees the cluster through that has a quorum again: by itself, or since one
// has survived.
func (w *world) completeRecovery(rec *RestoreRecord) *Decision {
	if rec.Chosen == 0 {
		return w.cancel(rec, fmt.Sprintf("EtcdRestore %q is not needed: the cluster has a quorum", rec.Name), "")
	}
	halted := keep(w.Members, func(m Member) bool { return m.Agent != nil && m.Agent.State == memberapi.StateHalted })
	if len(halted) > 0 || !w.allServe() {
		return nil
	}
	return act(CompleteRestore{rec.Name}, ReasonFormed, fmt.Sprintf("EtcdRestore %q is complete: all members serve the recovered data.", rec.Name))
}
