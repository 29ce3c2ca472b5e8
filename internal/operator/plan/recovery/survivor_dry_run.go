package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/coldstart"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/lifecycle"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// SurvivorDryRun describes the possible survivors, and the data that may be lost.
func SurvivorDryRun(c *state.Cluster, request *state.RestoreRequest) decision.RestoreStatus {
	if preview := lifecycle.ReturnDryRun(c); preview != nil {
		return *preview
	}
	if c.IsFormed() && c.HasQuorum() && c.Finding() != nil {
		plan := message.New("etcd would be stopped on all members. The one with the most complete log would start a new timeline, " +
			"and the others would start again on new volumes.")
		return decision.RestoreStatus{Reason: reason.DryRun, Message: plan.Join(describeRejectedData(c))}
	}
	if !c.IsFormed() || c.HasQuorum() {
		return decision.RestoreStatus{Reason: reason.DryRunBlocked, Message: message.New("It would do nothing: the cluster has a quorum, or was never formed")}
	}
	survey := surveyMembers(c, request.LostMembers)
	editable := request.Name
	if request.FromPlugin { // The plugin deletes its dry run.
		editable = ""
	}
	if d := cmp.Or(ReportApplyCrash(c), checkRecoveryPreconditions(c, survey, editable)); d != nil {
		return decision.BlockedDryRun(c, d.Message)
	}
	voters := list.Filter(survey.membersWithData, state.Member.IsVoter)
	candidates := list.Map(voters, func(m state.Member) string {
		if m.Agent.Etcd == nil {
			return string(m.Name)
		}
		return fmt.Sprintf("%s (revision %d)", m.Name, m.Agent.Etcd.Revision)
	})
	survivor := strings.Join(candidates, ", ")
	if len(candidates) > 1 {
		survivor = "the member with the most complete log among " + survivor
	}
	plan := message.Newf("etcd would be stopped on %s. The cluster would be recovered from %s. The other members would start again on new volumes.",
		list.Join(state.MemberNames(survey.membersWithData)), survivor)
	toDelete := list.Filter(survey.lost, absentMember.canComeBack)
	if len(toDelete) > 0 {
		plan = plan.Note(fmt.Sprintf("First, the PVCs and pods of %s would be deleted.", joinAbsentNames(toDelete)))
	}
	if slices.ContainsFunc(toDelete, func(m absentMember) bool { return m.Problem != nil && m.Problem.Reason == reason.NodeNotReady }) {
		plan = plan.Note("A pod on a failed node stops only once you delete its Node, and the recovery would wait for that.")
	}
	if m, found := mostCompleteDatabase(c.Members); found {
		plan = plan.Note(fmt.Sprintf("If the database of %s (revision %d) goes further than that log, the recovery stops there and deletes nothing.",
			m.Name, m.Agent.Database.Revision))
	}
	plan = plan.Note(survey.corruptionNote(), "Writes that only other members have would be lost").Join(describeNewerArchive(c, voters))
	return decision.RestoreStatus{Reason: reason.DryRun, Message: plan.Join(describeRejectedData(c))}
}

// describeRejectedData says which newer data a cluster with a finding would give up. It is empty without a finding.
func describeRejectedData(c *state.Cluster) (note message.Message) {
	if evidence := coldstart.DescribeFinding(c); evidence != "" {
		return note.Note(evidence, "The new timeline would lack all writes that no member has, and a later recovery would not take them either")
	}
	return note
}

// describeNewerArchive says that the archive goes further than every candidate, or is empty. A candidate's log may have entries
// that it has not applied, so the loss is not certain.
func describeNewerArchive(c *state.Cluster, candidates []state.Member) (note message.Message) {
	var archived, applied int64
	for _, m := range c.Members {
		if m.Agent != nil && m.Agent.Archive != nil {
			archived = max(archived, m.Agent.Archive.Revision)
		}
	}
	for _, m := range candidates {
		if m.Agent.Etcd != nil {
			applied = max(applied, m.Agent.Etcd.Revision)
		}
	}
	if archived <= applied {
		return note
	}
	return note.Note(fmt.Sprintf("The archive reaches revision %d, which no remaining voter reports, so it may have writes that the survivor lacks", archived)).
		Advise(advice.RestoreBackup)
}
