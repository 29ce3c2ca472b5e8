package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// recoverFromSurvivor rebuilds a cluster that has lost its quorum from one of its members.
//
// The recovery starts only when every member is reachable, is proven lost, or is declared lost by the user. The
// survivor forces a new cluster only after the lost members are fenced. adoptExistingData records its new timeline, and
// the membership rules grow the single-member cluster back to its size.
func recoverFromSurvivor(p *planner) *Decision {
	if !p.IsFormed() || p.Etcd.QuorumReadOK && !p.HasQuorum() {
		return nil
	}
	record, request := p.Record.Restore, p.RestoreRequest
	switch {
	case record.InProgress() && record.FromSurvivor:
		return p.continueRecovery(record)
	case record.InProgress():
		return nil
	case len(p.haltedMembers("")) > 0:
		return p.resumeEtcd(p.haltedMembers(""), "No recovery from a survivor is under way")
	case p.HasQuorum():
		return nil
	case request != nil && request.FromSurvivor && !p.isRestoreCompleted(request):
		return p.beginRecovery(request)
	case request == nil && p.AutoRecover && p.QuorumLossTimedOut:
		return p.requestRecovery()
	default:
		return nil
	}
}

// haltedMembers returns the members whose etcd is halted, except those halted for the EtcdRestore with the given UID.
// It omits members that predate a recovery or, with a quorum, are no longer listed, because their PVCs are deleted instead.
func (p *planner) haltedMembers(exceptUID string) []state.Member {
	return list.Filter(p.Members, func(m state.Member) bool {
		if m.Agent == nil || m.Agent.State != memberapi.StateHalted || m.Agent.Volume.Halted == exceptUID || p.PredatesRecovery(m) {
			return false
		}
		_, isListed := p.Etcd.Members.ByID(state.AuthorizedMemberID(m))
		return isListed || !p.Etcd.QuorumReadOK
	})
}

func (p *planner) resumeEtcd(members []state.Member, cause string) *Decision {
	names := state.MemberNames(members)
	return act(action.HaltEtcd{Members: names, RestoreUID: ""}, reason.RollingBackRestore,
		fmt.Sprintf("%s. Starting etcd on %s again.", cause, list.Join(names)))
}

// beginRecovery records the EtcdRestore as in progress once its preconditions are met.
func (p *planner) beginRecovery(request *state.RestoreRequest) *Decision {
	survey := p.surveyMembers(request.LostMembers)
	if d := p.checkRecoveryPreconditions(survey, request.Name); d != nil {
		return d
	}
	return act(action.BeginRestore{Name: request.Name, UID: request.UID, Epoch: p.Record.Epoch}, reason.RecoveringFromSurvivor, fmt.Sprintf(
		"Quorum is lost for good. EtcdRestore %q recovers the cluster from %s.",
		request.Name, describeCandidates(list.Filter(survey.membersWithData, state.Member.IsVoter))))
}

func describeCandidates(members []state.Member) string {
	if len(members) == 1 {
		return string(members[0].Name)
	}
	return "one of " + list.Join(state.MemberNames(members))
}

// requestRecovery creates the EtcdRestore for spec.quorumLoss.policy: Survivor. The preconditions are the same as for a
// manual recovery without spec.lostMembers.
func (p *planner) requestRecovery() *Decision {
	survey := p.surveyMembers(nil)
	if d := p.checkRecoveryPreconditions(survey, ""); d != nil {
		if d.Outcome == OutcomeWait {
			return nil
		}
		return d
	}
	return act(action.CreateRestore{}, reason.RecoveringFromSurvivor,
		"Quorum is lost for good, and spec.quorumLoss.policy is Survivor. Creating an EtcdRestore with spec.source: Survivor.")
}

// continueRecovery returns the next step of a recovery that is in progress.
func (p *planner) continueRecovery(record *state.RestoreRecord) *Decision {
	if p.HasQuorum() {
		return p.completeRecovery(record)
	}
	var declaredLost []etcd.MemberID
	if !p.isRestoreDeleted(record) {
		declaredLost = p.RestoreRequest.LostMembers
	}
	survey := p.surveyMembers(declaredLost)
	if p.hasForcedNewCluster(record) {
		return cmp.Or(p.returnToHaltedMembers(record, survey), p.awaitRecoveredCluster(record, survey))
	}
	if record.ChosenSurvivor == 0 && (p.isRestoreDeleted(record) || len(survey.possibleQuorum()) > 0) {
		return p.cancelUnneededRecovery(record)
	}
	if recovering := list.Filter(survey.membersWithData, func(m state.Member) bool {
		return m.Agent.State != memberapi.StateHalted && m.Agent.Volume.Halted != ""
	}); len(recovering) > 0 {
		return wait(reason.RecoveringFromSurvivor, fmt.Sprintf("%s is becoming the new cluster.", list.Join(state.MemberNames(recovering))))
	}
	if p.hasNoCandidate(survey) && p.isRecoveryAbandoned(record) {
		return p.cancelImpossibleRecovery(record)
	}
	if d := p.cancelForBackup(record, survey); d != nil {
		return d
	}
	if d := p.checkRecoveryPreconditions(survey, record.Name); d != nil {
		return d
	}
	return p.forceNewCluster(record, survey)
}

// cancelForBackup cancels a recovery that would lose writes, keep corrupt data or lack space, once the user has asked to
// restore a backup instead. Halted members then start again.
func (p *planner) cancelForBackup(record *state.RestoreRecord, survey memberSurvey) *Decision {
	if record.ChosenSurvivor != 0 || p.RestoreRequest.SupersededBy == "" {
		return nil
	}
	var harm string
	switch {
	case survey.wouldLoseWrites():
		harm = "would lose acknowledged writes"
	case slices.ContainsFunc(survey.membersWithData, survey.wasOutvoted):
		harm = "might keep corrupt data"
	case slices.ContainsFunc(survey.membersWithData, func(m state.Member) bool { return m.Agent.Volume.ForkShortfall > 0 }):
		harm = "lacks disk space"
	default:
		return nil
	}
	return act(action.CancelRestore{Name: record.Name}, reason.RollingBackRestore,
		fmt.Sprintf("EtcdRestore %q replaces EtcdRestore %q, which %s.", p.RestoreRequest.SupersededBy, record.Name, harm))
}

// hasNoCandidate reports whether no member can ever be the survivor: the state of all members is known, and none with
// data is a voter.
func (p *planner) hasNoCandidate(survey memberSurvey) bool {
	allReported := !slices.ContainsFunc(survey.membersWithData, state.Member.LacksMemberList)
	return allReported && len(survey.undetermined) == 0 && len(survey.unknownMembers) == 0 && len(list.Filter(survey.membersWithData, state.Member.IsVoter)) == 0
}

// isRecoveryAbandoned reports whether the user has deleted the EtcdRestore, or has applied another one that restores a
// backup.
func (p *planner) isRecoveryAbandoned(record *state.RestoreRecord) bool {
	return p.isRestoreDeleted(record) || p.RestoreRequest.SupersededBy != ""
}

// cancelImpossibleRecovery cancels a recovery that can no longer succeed.
func (p *planner) cancelImpossibleRecovery(record *state.RestoreRecord) *Decision {
	cause := fmt.Sprintf("EtcdRestore %q was deleted", record.Name)
	if !p.isRestoreDeleted(record) {
		cause = fmt.Sprintf("EtcdRestore %q replaces EtcdRestore %q", p.RestoreRequest.SupersededBy, record.Name)
	}
	return p.cancelRecovery(record, cause, " Cancelling the recovery, which cannot be completed.")
}

// cancelRecovery starts etcd again on the halted members, and then removes the recovery from the status.
func (p *planner) cancelRecovery(record *state.RestoreRecord, cause, note string) *Decision {
	if halted := p.haltedMembers(""); len(halted) > 0 {
		return p.resumeEtcd(halted, cause)
	}
	return act(action.CancelRestore{Name: record.Name}, reason.RollingBackRestore, cause+"."+note)
}

// hasForcedNewCluster reports whether this recovery has begun the cluster's timeline.
func (p *planner) hasForcedNewCluster(record *state.RestoreRecord) bool {
	return p.Record.Timeline.Request.UID == record.UID
}

// returnToHaltedMembers handles the loss of all data of the new timeline while members of the old one are still halted.
// It records the old timeline again, so that the next best member forks it.
func (p *planner) returnToHaltedMembers(record *state.RestoreRecord, survey memberSurvey) *Decision {
	halted, found := list.First(p.Members, func(m state.Member) bool { return p.PredatesRecovery(m) && m.Agent.Volume.Halted == record.UID })
	if _, restorable := mostCompleteDatabase(p.Members); !found || restorable || len(survey.membersWithData)+len(survey.undetermined) > 0 {
		return nil
	}
	if d := p.fenceLostMembers(record, survey, halted); d != nil || p.ReportedTimeline(p.Record.ClusterID).ID != 0 {
		return d
	}
	return act(p.recordFormed(halted.Agent.Volume.Authorization.ClusterID), reason.RecoveringFromSurvivor, fmt.Sprintf(
		"The survivor is lost, with all writes of timeline %s. Recovering again from the earlier data, which %s still has.", p.Record.ClusterID, halted.Name))
}

// awaitRecoveredCluster handles a recovered cluster that does not answer, because it is still starting or has lost its
// quorum again. A second loss needs a new EtcdRestore, because each one may force a new cluster only once.
func (p *planner) awaitRecoveredCluster(record *state.RestoreRecord, survey memberSurvey) *Decision {
	starting := survey.possibleQuorum()
	if len(starting) == 0 {
		starting = list.Filter(survey.membersWithData, state.Member.IsOpeningDatabase)
	}
	if len(starting) > 0 {
		return wait(reason.RecoveringFromSurvivor, fmt.Sprintf("Waiting for %s to serve the recovered data.", list.Join(state.MemberNames(starting))))
	}
	if d := p.awaitPossibleQuorum(survey); d != nil {
		return d
	}
	if p.isRecoveryAbandoned(record) {
		return p.cancelImpossibleRecovery(record)
	}
	if p.hasNoCandidate(survey) {
		return p.reportNoSurvivor("No voter with data answers")
	}
	if len(survey.membersWithData) == 0 {
		return p.reportUndeterminedMembers(survey, record.Name)
	}
	cause := fmt.Sprintf("EtcdRestore %q has recovered the data, but no quorum of the new cluster answers.", record.Name)
	if unreachable := describeUnreachable(survey.undetermined, survey.unknownMembers); unreachable != "" {
		cause += " " + unreachable + "."
	}
	return p.awaitUndeterminedMembers(survey, cause, "Bring the members back. Only if one will never run again, delete the EtcdRestore and apply another one.")
}

// cancelUnneededRecovery cancels a recovery whose EtcdRestore was deleted, or whose members are a quorum again.
func (p *planner) cancelUnneededRecovery(record *state.RestoreRecord) *Decision {
	cause := fmt.Sprintf("EtcdRestore %q was deleted before the recovery", record.Name)
	if !p.isRestoreDeleted(record) {
		cause = fmt.Sprintf("EtcdRestore %q is not needed: the members that are back are a quorum", record.Name)
	}
	return p.cancelRecovery(record, cause, "")
}

// forceNewCluster halts the members with data, chooses the one with the most complete log, fences the lost members,
// and then makes the chosen member a new cluster.
func (p *planner) forceNewCluster(record *state.RestoreRecord, survey memberSurvey) *Decision {
	if haltedEarlier := p.haltedMembers(record.UID); len(haltedEarlier) > 0 {
		return p.resumeEtcd(haltedEarlier, "They were stopped for an earlier EtcdRestore")
	}
	if running := list.Filter(survey.membersWithData, func(m state.Member) bool { return m.Agent.State != memberapi.StateHalted }); len(running) > 0 {
		return act(action.HaltEtcd{Members: state.MemberNames(running), RestoreUID: record.UID}, reason.RecoveringFromSurvivor,
			fmt.Sprintf("EtcdRestore %q stops etcd on %s to compare the logs.", record.Name, list.Join(state.MemberNames(running))))
	}
	isUnreadable := func(m state.Member) bool { return m.Agent.Log == nil || len(m.Agent.LocalMembers) == 0 }
	if unreadable := list.Filter(survey.membersWithData, isUnreadable); len(unreadable) > 0 {
		return blocked(reason.QuorumLost, fmt.Sprintf(
			"Recovery is blocked: the etcd log or the member list of %s cannot be read. "+
				"See why with kubectl logs. To cancel the recovery, delete EtcdRestore %q.",
			list.Join(state.MemberNames(unreadable)), record.Name))
	}
	survivor, ok := survey.mostCompleteVoter()
	if !ok {
		return p.reportNoSurvivor("No voter is left")
	}
	survivor = survey.preferChosen(record.ChosenSurvivor, survivor)
	if d := survey.checkSurvivorTrusted(survivor, record.ChosenSurvivor); d != nil {
		return d
	}
	if d := p.checkNoWritesLost(survey, survivor); d != nil {
		return d
	}
	if d := checkRoomForFork(survivor); d != nil {
		return d
	}
	if d := p.fenceLostMembers(record, survey, survivor); d != nil {
		return d
	}
	fork := p.forkTimeline(new(survivor.Timeline()))
	return act(action.ForceNewCluster{
		Name: survivor.Name, ID: state.AuthorizedMemberID(survivor), RestoreUID: record.UID, Log: *survivor.Agent.Log, Timeline: fork,
	}, reason.RecoveringFromSurvivor, fmt.Sprintf(
		"Recovering the cluster from %s, whose log is the most complete (term %d, index %d). The other members start again on new volumes.%s",
		survivor.Name, survivor.Agent.Log.Term, survivor.Agent.Log.Index, survey.corruptionNote()))
}

// fenceLostMembers deletes the PVCs and pods of lost members one at a time, and waits for the pods to terminate. Old
// members that came back together could otherwise form a second cluster.
func (p *planner) fenceLostMembers(record *state.RestoreRecord, survey memberSurvey, survivor state.Member) *Decision {
	terminating := list.Filter(survey.lost, absentMember.isTerminating)
	for _, m := range survey.lost {
		if m.canComeBack() && !m.isTerminating() {
			return act(action.DeleteLostMember{Name: m.Name}, reason.RecoveringFromSurvivor, fmt.Sprintf(
				"%s is lost (%s). EtcdRestore %q deletes its PVC and its pod, so that it cannot come back beside %s.",
				m, m.evidence, record.Name, survivor.Name))
		}
	}
	if len(terminating) > 0 {
		return awaitPodTermination(list.Map(terminating, absentMember.member), reason.RecoveringFromSurvivor, fmt.Sprintf(
			"The recovery from %s begins once the pods of %s have stopped. Do not delete them by force: they may still run.",
			survivor.Name, joinAbsentNames(terminating)))
	}
	if len(survey.recreated) > 0 {
		return wait(reason.RecoveringFromSurvivor, fmt.Sprintf(
			"The recovery from %s begins once the new pods of %s report that their volumes are empty.",
			survivor.Name, joinAbsentNames(survey.recreated)))
	}
	return nil
}

// isTerminating reports whether the member still has a pod or a PVC, and all that remains is already being deleted.
func (m absentMember) isTerminating() bool {
	return m.canComeBack() && (m.Pod == state.PodTerminating || m.Pod == state.PodAbsent) && (m.PVC == nil || m.PVC.Deleting)
}

// completeRecovery ends a recovery once there is a quorum. It cancels the recovery if the quorum returned before a
// survivor was chosen. Otherwise, it completes the recovery when all members serve.
func (p *planner) completeRecovery(record *state.RestoreRecord) *Decision {
	if record.ChosenSurvivor == 0 && !p.hasForcedNewCluster(record) {
		return p.cancelRecovery(record, fmt.Sprintf("EtcdRestore %q is not needed: etcd answers again", record.Name), "")
	}
	halted := list.Filter(p.Members, func(m state.Member) bool { return m.Agent != nil && m.Agent.State == memberapi.StateHalted })
	if len(halted) > 0 || !p.areAllMembersServing() {
		return nil
	}
	return act(action.CompleteRestore{Name: record.Name}, reason.Formed,
		fmt.Sprintf("EtcdRestore %q is complete: all members serve the recovered data.", record.Name))
}
