package recovery

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RecoverFromSurvivor rebuilds a cluster that has lost its quorum from one of its members.
//
// The recovery starts only when every member is reachable, is proven lost, or is declared lost by the user. The
// survivor forces a new cluster only after the lost members are deleted. lifecycle.AdoptExistingData records its new timeline, and
// the membership rules grow the single-member cluster back to its size.
func RecoverFromSurvivor(c *state.Cluster) *decision.Decision {
	if !c.IsFormed() || c.Etcd.QuorumReadOK && !c.HasQuorum() {
		return nil
	}
	record, request := c.Record.Restore, c.RestoreRequest
	switch {
	case record.InProgress() && record.FromSurvivor:
		return continueRecovery(c, record)
	case record.InProgress():
		return nil
	case len(haltedMembers(c, "")) > 0:
		return resumeEtcd(haltedMembers(c, ""), "No recovery from a survivor is under way")
	case c.HasQuorum():
		return nil
	case request != nil && request.FromSurvivor && !c.IsRestoreCompleted(request):
		return beginRecovery(c, request)
	case request == nil && c.ForksCopies():
		return requestRecovery(c, action.CreateRestore{ForCopies: true}, "The members have started on copies of their volumes, and no newer data is known. "+
			"Starting a new timeline from the most complete log, so that no revision repeats. Writes after the copy are lost, and watches must start again.")
	case request == nil && c.AutoRecover && c.QuorumLossTimedOut:
		return requestRecovery(c, action.CreateRestore{},
			"Quorum is lost for good, and spec.quorumLoss.policy is Survivor. Creating an EtcdRestore with spec.source: Survivor.")
	default:
		return nil
	}
}

// haltedMembers returns the members whose etcd is halted, except those halted for the EtcdRestore with the given UID.
// It omits members that predate a recovery or, with a quorum, are no longer listed, because their PVCs are deleted instead.
func haltedMembers(c *state.Cluster, exceptUID string) []state.Member {
	return list.Filter(c.Members, func(m state.Member) bool {
		if m.Agent == nil || m.Agent.State != memberapi.StateHalted || m.Agent.Volume.Halted == exceptUID || c.PredatesRecovery(m) {
			return false
		}
		_, isListed := c.Etcd.Members.ByID(state.AuthorizedMemberID(m))
		return isListed || !c.Etcd.QuorumReadOK
	})
}

func resumeEtcd(members []state.Member, cause string) *decision.Decision {
	names := state.MemberNames(members)
	return decision.Act(action.HaltEtcd{Members: names, RestoreUID: ""}, reason.RollingBackRestore,
		fmt.Sprintf("%s. Starting etcd on %s again.", cause, list.Join(names)))
}

// beginRecovery records the EtcdRestore as in progress once its preconditions are met.
func beginRecovery(c *state.Cluster, request *state.RestoreRequest) *decision.Decision {
	survey := surveyMembers(c, request.LostMembers)
	if d := checkRecoveryPreconditions(c, survey, request.Name); d != nil {
		return d
	}

	cause := "Quorum is lost for good"
	if c.Finding() != nil {
		cause = "The volumes need a new timeline"
	}
	return decision.Act(action.BeginRestore{Name: request.Name, UID: request.UID, Epoch: c.Record.Epoch}, reason.RecoveringFromSurvivor, fmt.Sprintf(
		"%s. EtcdRestore %q recovers the cluster from %s.",
		cause, request.Name, describeCandidates(list.Filter(survey.membersWithData, state.Member.IsVoter))))
}

func describeCandidates(members []state.Member) string {
	if len(members) == 1 {
		return string(members[0].Name)
	}
	return "one of " + list.Join(state.MemberNames(members))
}

// requestRecovery creates the EtcdRestore for copied volumes, or for spec.quorumLoss.policy: Survivor. The preconditions
// are the same as for a manual recovery without spec.lostMembers.
func requestRecovery(c *state.Cluster, create action.CreateRestore, cause string) *decision.Decision {
	survey := surveyMembers(c, nil)
	if d := checkRecoveryPreconditions(c, survey, ""); d != nil {
		if d.Outcome == decision.OutcomeWait {
			return nil
		}
		return d
	}

	d := decision.Act(create, reason.RecoveringFromSurvivor, cause)
	d.IsWarning = true // Writes may be lost, and no person has confirmed that.
	return d
}

// continueRecovery returns the next step of a recovery that is in progress.
func continueRecovery(c *state.Cluster, record *state.RestoreRecord) *decision.Decision {
	if c.HasQuorum() {
		return completeRecovery(c, record)
	}
	var declaredLost []etcd.MemberID
	if !c.IsRestoreDeleted(record) {
		declaredLost = c.RestoreRequest.LostMembers
	}
	survey := surveyMembers(c, declaredLost)
	if hasForcedNewCluster(c, record) {
		return cmp.Or(returnToHaltedMembers(c, record, survey), awaitRecoveredCluster(c, record, survey))
	}
	if record.ChosenSurvivor == 0 && (c.IsRestoreDeleted(record) || len(survey.possibleQuorum()) > 0) {
		return cancelUnneededRecovery(c, record)
	}
	if recovering := list.Filter(survey.membersWithData, func(m state.Member) bool {
		return m.Agent.State != memberapi.StateHalted && m.Agent.Volume.Halted != ""
	}); len(recovering) > 0 {
		return decision.Wait(reason.RecoveringFromSurvivor, fmt.Sprintf("%s is becoming the new cluster.", list.Join(state.MemberNames(recovering))))
	}
	if hasNoCandidate(survey) && isRecoveryAbandoned(c, record) {
		return cancelImpossibleRecovery(c, record)
	}
	if d := cancelForBackup(c, record, survey); d != nil {
		return d
	}
	if d := checkRecoveryPreconditions(c, survey, record.Name); d != nil {
		return d
	}
	return forceNewCluster(c, record, survey)
}

// cancelForBackup cancels a recovery that would lose writes, keep corrupt data or lack space, once the user has asked to
// restore a backup instead. Halted members then start again.
func cancelForBackup(c *state.Cluster, record *state.RestoreRecord, survey memberSurvey) *decision.Decision {
	if record.ChosenSurvivor != 0 || c.RestoreRequest.SupersededBy == "" {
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
	return decision.Act(action.CancelRestore{Name: record.Name}, reason.RollingBackRestore,
		fmt.Sprintf("EtcdRestore %q replaces EtcdRestore %q, which %s.", c.RestoreRequest.SupersededBy, record.Name, harm))
}

// hasNoCandidate reports whether no member can ever be the survivor: the state of all members is known, and none with
// data is a voter.
func hasNoCandidate(survey memberSurvey) bool {
	allReported := !slices.ContainsFunc(survey.membersWithData, state.Member.LacksMemberList)
	return allReported && len(survey.undetermined) == 0 && len(survey.unknownMembers) == 0 && len(list.Filter(survey.membersWithData, state.Member.IsVoter)) == 0
}

// isRecoveryAbandoned reports whether the user has deleted the EtcdRestore, or has applied another one that restores a
// backup.
func isRecoveryAbandoned(c *state.Cluster, record *state.RestoreRecord) bool {
	return c.IsRestoreDeleted(record) || c.RestoreRequest.SupersededBy != ""
}

// cancelImpossibleRecovery cancels a recovery that can no longer succeed.
func cancelImpossibleRecovery(c *state.Cluster, record *state.RestoreRecord) *decision.Decision {
	cause := fmt.Sprintf("EtcdRestore %q was deleted", record.Name)
	if !c.IsRestoreDeleted(record) {
		cause = fmt.Sprintf("EtcdRestore %q replaces EtcdRestore %q", c.RestoreRequest.SupersededBy, record.Name)
	}
	return cancelRecovery(c, record, cause, " Cancelling the recovery, which cannot be completed.")
}

// cancelRecovery starts etcd again on the halted members, and then removes the recovery from the status.
func cancelRecovery(c *state.Cluster, record *state.RestoreRecord, cause, note string) *decision.Decision {
	if halted := haltedMembers(c, ""); len(halted) > 0 {
		return resumeEtcd(halted, cause)
	}
	return decision.Act(action.CancelRestore{Name: record.Name}, reason.RollingBackRestore, cause+"."+note)
}

// hasForcedNewCluster reports whether this recovery has begun the cluster's timeline.
func hasForcedNewCluster(c *state.Cluster, record *state.RestoreRecord) bool {
	return c.Record.Timeline.Request.UID == record.UID
}

// returnToHaltedMembers handles the loss of all data of the new timeline while members of the old one are still halted.
// It records the old timeline again, so that the next best member forks it.
func returnToHaltedMembers(c *state.Cluster, record *state.RestoreRecord, survey memberSurvey) *decision.Decision {
	halted, found := list.First(c.Members, func(m state.Member) bool { return c.PredatesRecovery(m) && m.Agent.Volume.Halted == record.UID })
	if _, restorable := mostCompleteDatabase(c.Members); !found || restorable || len(survey.membersWithData)+len(survey.undetermined) > 0 {
		return nil
	}
	if d := deleteLostMembers(record, survey, halted); d != nil || c.ReportedTimeline(c.Record.ClusterID).ID != 0 {
		return d
	}
	return decision.Act(decision.RecordFormed(c, halted.Agent.Volume.Authorization.ClusterID), reason.RecoveringFromSurvivor, fmt.Sprintf(
		"The survivor is lost, with all writes of timeline %s. Recovering again from the earlier data, which %s still has.", c.Record.ClusterID, halted.Name))
}

// awaitRecoveredCluster handles a recovered cluster that does not answer, because it is still starting or has lost its
// quorum again. A second loss needs a new EtcdRestore, because each one may force a new cluster only once.
func awaitRecoveredCluster(c *state.Cluster, record *state.RestoreRecord, survey memberSurvey) *decision.Decision {
	starting := survey.possibleQuorum()
	if len(starting) == 0 {
		starting = list.Filter(survey.membersWithData, state.Member.IsOpeningDatabase)
	}
	if len(starting) > 0 {
		return decision.Wait(reason.RecoveringFromSurvivor, fmt.Sprintf("Waiting for %s to serve the recovered data.", list.Join(state.MemberNames(starting))))
	}
	if d := awaitPossibleQuorum(survey); d != nil {
		return d
	}
	if isRecoveryAbandoned(c, record) {
		return cancelImpossibleRecovery(c, record)
	}
	if hasNoCandidate(survey) {
		return reportNoSurvivor(c, "No voter with data answers")
	}
	if len(survey.membersWithData) == 0 {
		return reportUndeterminedMembers(c, survey, record.Name)
	}
	cause := fmt.Sprintf("EtcdRestore %q has recovered the data, but no quorum of the new cluster answers.", record.Name)
	if unreachable := describeUnreachable(survey.undetermined, survey.unknownMembers); unreachable != "" {
		cause += " " + unreachable + "."
	}
	return awaitUndeterminedMembers(c, survey, cause+" Only another EtcdRestore can recover it again", advice.DeleteRestore.With("restore", record.Name))
}

// cancelUnneededRecovery cancels a recovery whose EtcdRestore was deleted, or whose members are a quorum again.
func cancelUnneededRecovery(c *state.Cluster, record *state.RestoreRecord) *decision.Decision {
	cause := fmt.Sprintf("EtcdRestore %q was deleted before the recovery", record.Name)
	if !c.IsRestoreDeleted(record) {
		cause = fmt.Sprintf("EtcdRestore %q is not needed: the members that are back are a quorum", record.Name)
	}
	return cancelRecovery(c, record, cause, "")
}

// forceNewCluster halts the members with data, chooses the one with the most complete log, deletes the lost members,
// and then makes the chosen member a new cluster.
func forceNewCluster(c *state.Cluster, record *state.RestoreRecord, survey memberSurvey) *decision.Decision {
	if haltedEarlier := haltedMembers(c, record.UID); len(haltedEarlier) > 0 {
		return resumeEtcd(haltedEarlier, "They were stopped for an earlier EtcdRestore")
	}
	if running := list.Filter(survey.membersWithData, func(m state.Member) bool { return m.Agent.State != memberapi.StateHalted }); len(running) > 0 {
		return decision.Act(action.HaltEtcd{Members: state.MemberNames(running), RestoreUID: record.UID}, reason.RecoveringFromSurvivor,
			fmt.Sprintf("EtcdRestore %q stops etcd on %s to compare the logs.", record.Name, list.Join(state.MemberNames(running))))
	}
	isUnreadable := func(m state.Member) bool { return m.Agent.Log == nil || len(m.Agent.LocalMembers) == 0 }
	if unreadable := list.Filter(survey.membersWithData, isUnreadable); len(unreadable) > 0 {
		return decision.Blocked(reason.QuorumLost, fmt.Sprintf(
			"Recovery is blocked: the etcd log or the member list of %s cannot be read", list.Join(state.MemberNames(unreadable))),
			advice.ShowMemberLog.With("pod", unreadable[0].Name), advice.DeleteRestore.With("restore", record.Name).Proven())
	}
	survivor, ok := survey.mostCompleteVoter()
	if !ok {
		return reportNoSurvivor(c, "No voter is left")
	}
	survivor = survey.preferChosen(record.ChosenSurvivor, survivor)
	if d := checkSurvivorTrusted(c, survey, survivor, record.ChosenSurvivor); d != nil {
		return d
	}
	if d := checkNoWritesLost(c, survey, survivor); d != nil {
		return d
	}
	if d := checkRoomForFork(c, survivor); d != nil {
		return d
	}
	if d := deleteLostMembers(record, survey, survivor); d != nil {
		return d
	}
	fork := decision.ForkTimeline(c, new(survivor.Timeline()))
	return decision.Act(action.ForceNewCluster{
		Name: survivor.Name, ID: state.AuthorizedMemberID(survivor), RestoreUID: record.UID, Log: *survivor.Agent.Log, Timeline: fork,
	}, reason.RecoveringFromSurvivor, fmt.Sprintf(
		"Recovering the cluster from %s, whose log is the most complete (term %d, index %d). The other members start again on new volumes",
		survivor.Name, survivor.Agent.Log.Term, survivor.Agent.Log.Index)).Note(survey.corruptionNote())
}

// deleteLostMembers deletes the PVCs and pods of lost members one at a time, and waits for the pods to terminate. Old
// members that came back together could otherwise form a second cluster.
func deleteLostMembers(record *state.RestoreRecord, survey memberSurvey, survivor state.Member) *decision.Decision {
	terminating := list.Filter(survey.lost, absentMember.isTerminating)
	for _, m := range survey.lost {
		if m.canComeBack() && !m.isTerminating() {
			return decision.Act(action.DeleteLostMember{Name: m.Name}, reason.RecoveringFromSurvivor, fmt.Sprintf(
				"%s is lost (%s). EtcdRestore %q deletes its PVC and its pod, so that it cannot come back beside %s.",
				m, m.evidence, record.Name, survivor.Name))
		}
	}
	if len(terminating) > 0 {
		return decision.AwaitPodTermination(list.Map(terminating, absentMember.member), reason.RecoveringFromSurvivor, fmt.Sprintf(
			"The recovery from %s begins once the pods of %s have stopped. A pod that is deleted by force may still run, so that does not help.",
			survivor.Name, joinAbsentNames(terminating)))
	}
	if len(survey.recreated) > 0 {
		return decision.Wait(reason.RecoveringFromSurvivor, fmt.Sprintf(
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
func completeRecovery(c *state.Cluster, record *state.RestoreRecord) *decision.Decision {
	if record.ChosenSurvivor == 0 && !hasForcedNewCluster(c, record) {
		return cancelRecovery(c, record, fmt.Sprintf("EtcdRestore %q is not needed: etcd answers again", record.Name), "")
	}
	halted := list.Filter(c.Members, func(m state.Member) bool { return m.Agent != nil && m.Agent.State == memberapi.StateHalted })
	if len(halted) > 0 || !c.AreAllMembersServing() {
		return nil
	}
	return decision.Act(action.CompleteRestore{Name: record.Name}, reason.Formed,
		fmt.Sprintf("EtcdRestore %q is complete: all members serve the recovered data.", record.Name))
}
