package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/lifecycle"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// checkRecoveryPreconditions blocks or waits while no member may become the survivor. restoreName is the EtcdRestore
// in which the user can declare members lost, or "" if there is none yet.
func checkRecoveryPreconditions(c *state.Cluster, survey memberSurvey, restoreName string) *decision.Decision {
	if d := cmp.Or(awaitPossibleQuorum(c, survey), lifecycle.CheckFenceNotRequired(c), checkUnreachableWrites(c, survey)); d != nil {
		return d
	}
	withoutList := list.Filter(survey.membersWithData, state.Member.LacksMemberList)
	voters := list.Filter(survey.membersWithData, state.Member.IsVoter)
	switch {
	case c.Hibernated:
		return decision.Blocked(reason.QuorumLost, "The cluster is hibernated, so no member can be asked for its data. Set spec.hibernated to false.")
	case len(survey.undetermined) > 0 || len(survey.unknownMembers) > 0:
		return reportUndeterminedMembers(c, survey, restoreName)
	case len(withoutList) > 0:
		return decision.Wait(reason.QuorumLost, fmt.Sprintf("Waiting for %s to report who is in the cluster.", list.Join(state.MemberNames(withoutList))))
	case len(voters) == 0:
		return reportNoSurvivor(c, "No voter with data answers")
	case c.AutoRecover && len(survey.trustedVoters()) == 0:
		return survey.reportNoTrustedVoter()
	default:
		return nil
	}
}

// checkRoomForFork blocks the recovery while the survivor has no room for a new log.
func checkRoomForFork(survivor state.Member) *decision.Decision {
	shortfall := survivor.Agent.Volume.ForkShortfall
	if shortfall <= 0 {
		return nil
	}
	message := fmt.Sprintf("Recovery is blocked: the volume of %s lacks %d MiB for a new write-ahead log. Raise spec.storage.size, or free space on its disk.",
		survivor.Name, (shortfall-1)>>20+1)
	if survivor.PVC != nil && survivor.Agent.Database != nil {
		message += " Or move to new volumes, without the last entries of its log. " + survivor.DatabaseRestoreAdvice()
	}
	return decision.Blocked(reason.QuorumLost, message)
}

// awaitPossibleQuorum waits instead of recovering if the members with data have a leader, or are enough to elect one.
func awaitPossibleQuorum(c *state.Cluster, survey memberSurvey) *decision.Decision {
	withLeader := list.Filter(survey.membersWithData, func(m state.Member) bool { return m.Agent.Etcd != nil && m.Agent.Etcd.Leader != 0 && !m.IsLearner() })
	if len(withLeader) > 0 {
		return decision.Wait(reason.MembersUnreachable, fmt.Sprintf(
			"etcd did not answer the operator, but there is a leader according to %s, so no recovery is needed now. "+
				"If this lasts, check the network between the operator and the pods.",
			list.Join(state.MemberNames(withLeader))))
	}
	if quorum := survey.possibleQuorum(); len(quorum) > 0 {
		return decision.Wait(reason.QuorumLost, fmt.Sprintf(
			"%s have their data and are a quorum. They elect a leader as soon as they reach each other. "+
				"If they do not, check what is between them: NetworkPolicies, DNS, certificates.",
			list.Join(state.MemberNames(quorum))))
	}
	return nil
}

// reportUndeterminedMembers reports the members that may still have data, and explains how to declare them lost.
func reportUndeterminedMembers(c *state.Cluster, survey memberSurvey, restoreName string) *decision.Decision {
	if len(survey.membersWithData) == 0 {
		return decision.Wait(reason.QuorumLost,
			fmt.Sprintf("No member with data answers, so the recovery waits. %s.", describeUnreachable(survey.undetermined, survey.unknownMembers)))
	}
	undeclarable := list.Filter(survey.undetermined, func(m absentMember) bool { return !canDeclareLost(c, m) })
	if unread := list.Filter(list.Map(undeclarable, absentMember.member), func(m state.Member) bool { return hasPVCBeyondReplicas(c, m) }); len(unread) > 0 {
		return decision.Blocked(reason.QuorumLost, fmt.Sprintf(
			"Recovery is blocked: PVC %s may have data, but no pod reads it. To start one, run `kubectl scale statefulset %s --replicas=%d`.",
			list.JoinQuoted(state.PVCNames(unread)), unread[0].ClusterName(), len(c.Members))+
			decision.LastResort(c, " Only if its volume is gone or its data is not needed, delete the PVC instead."))
	}
	if len(undeclarable) > 0 {
		return awaitUndeterminedMembers(c, survey,
			fmt.Sprintf("The recovery cannot begin while a member may have writes that no other has. %s.", describeUnreachable(undeclarable, nil)),
			"Bring these members back if you can. They cannot be declared lost by spec.lostMembers. "+
				"Only if a member will never run again, delete its PVC and its pod. These writes are then lost.")
	}
	advice := declareLostAdvice(survey, restoreName)
	d := awaitUndeterminedMembers(c, survey,
		fmt.Sprintf("The recovery cannot begin while a member may still have data. %s.", describeUnreachable(survey.undetermined, survey.unknownMembers)), advice)
	if d.Outcome == decision.OutcomeWait && slices.ContainsFunc(survey.undetermined, func(m absentMember) bool { return m.Pod == state.PodTerminating }) {
		d.Message += decision.LastResort(c, " "+advice) // A pod on a dead node never stops.
	}
	return d
}

// awaitUndeterminedMembers waits while the pods of these members are only stopping or starting, up to
// spec.quorumLoss.after. Any other case that lasts needs the user, and gets the advice.
func awaitUndeterminedMembers(c *state.Cluster, survey memberSurvey, cause, advice string) *decision.Decision {
	needsUser := slices.ContainsFunc(survey.undetermined, func(m absentMember) bool { return m.Pod == state.PodRunning || m.Problem != nil })
	if needsUser || len(survey.undetermined) == 0 || len(survey.unknownMembers) > 0 || c.QuorumLossTimedOut {
		return decision.BlockedOnceLasted(c, reason.QuorumLost, cause, advice)
	}
	return decision.Wait(reason.QuorumLost, cause+" Quorate waits for these pods.")
}

// hasPVCBeyondReplicas reports whether a member has a PVC at an ordinal for which the StatefulSet creates no pod.
func hasPVCBeyondReplicas(c *state.Cluster, m state.Member) bool {
	ordinal := slices.IndexFunc(c.Members, func(other state.Member) bool { return other.Name == m.Name })
	return ordinal >= c.StatefulSetReplicas && m.PVC != nil && !m.PVC.Deleting
}

// describeUnreachable lists the members that do not answer, each with the cause and its IDs.
func describeUnreachable(undetermined []absentMember, unknownMembers etcd.Members) string {
	parts := list.Map(undetermined, func(m absentMember) string {
		return fmt.Sprintf("%s (member ID %s): %s", m.Name, cmp.Or(list.JoinIDs(m.ids), "unknown"), m.NotReadyCause())
	})
	for _, entry := range unknownMembers {
		parts = append(parts, fmt.Sprintf("The %s is no pod of this cluster", state.ListedMember{Entry: entry}))
	}
	return strings.Join(parts, ". ")
}

func declareLostAdvice(survey memberSurvey, restoreName string) string {
	var lost []etcd.MemberID
	for _, m := range survey.undetermined {
		lost = append(lost, m.ids...)
	}
	for _, entry := range survey.unknownMembers {
		lost = append(lost, entry.ID)
	}
	instruction := fmt.Sprintf("edit EtcdRestore %q and set spec.lostMembers: [%s]", restoreName, list.JoinIDs(lost))
	if restoreName == "" {
		instruction = fmt.Sprintf("restore with the flags --survivor --lost-member %s, or apply an EtcdRestore with spec.source: Survivor and spec.lostMembers: [%s]",
			strings.ReplaceAll(list.JoinIDs(lost), " ", ""), list.JoinIDs(lost))
	}
	return "Bring these members back if you can. Only if a member will never run again, " + instruction +
		". Its PVC is then deleted, with the writes that only it has. If it still runs somewhere, there will be two clusters."
}
