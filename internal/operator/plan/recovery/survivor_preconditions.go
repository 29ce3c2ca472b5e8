package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/lifecycle"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// checkRecoveryPreconditions blocks or waits while no member may become the survivor. restoreName is the EtcdRestore
// in which the user can declare members lost, or "" if there is none yet.
func checkRecoveryPreconditions(c *state.Cluster, survey memberSurvey, restoreName string) *decision.Decision {
	if d := cmp.Or(awaitPossibleQuorum(survey), lifecycle.CheckFenceNotRequired(c), checkUnreachableWrites(survey)); d != nil {
		return d
	}
	withoutList := list.Filter(survey.membersWithData, state.Member.LacksMemberList)
	voters := list.Filter(survey.membersWithData, state.Member.IsVoter)
	switch {
	case c.Hibernated:
		return lifecycle.BlockUntilAwake(c, reason.QuorumLost, "The cluster is hibernated, so no member can be asked for its data")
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
func checkRoomForFork(c *state.Cluster, survivor state.Member) *decision.Decision {
	shortfall := survivor.Agent.Volume.ForkShortfall
	if shortfall <= 0 {
		return nil
	}
	return decision.Blocked(reason.QuorumLost, fmt.Sprintf("Recovery is blocked: the volume of %s lacks %d MiB for a new write-ahead log",
		survivor.Name, (shortfall-1)>>20+1), survivor.FullVolumeAdvice()...).Advise(c.DatabaseRestoreAdvice(survivor).Proven())
}

// awaitPossibleQuorum waits instead of recovering if the members with data have a leader, or are enough to elect one.
func awaitPossibleQuorum(survey memberSurvey) *decision.Decision {
	withLeader := list.Filter(survey.membersWithData, func(m state.Member) bool { return m.Agent.Etcd != nil && m.Agent.Etcd.Leader != 0 && !m.IsLearner() })
	if len(withLeader) > 0 {
		return decision.Wait(reason.MembersUnreachable, fmt.Sprintf(
			"etcd did not answer the operator, but there is a leader according to %s, so no recovery is needed now",
			list.Join(state.MemberNames(withLeader)))).Advise(advice.CheckOperatorNetwork)
	}
	if quorum := survey.possibleQuorum(); len(quorum) > 0 {
		return decision.Wait(reason.QuorumLost, fmt.Sprintf(
			"%s have their data and are a quorum. They elect a leader as soon as they reach each other",
			list.Join(state.MemberNames(quorum)))).Advise(advice.CheckPeerNetwork)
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
		return decision.Blocked(reason.QuorumLost,
			fmt.Sprintf("Recovery is blocked: PVC %s may have data, but no pod reads it", list.JoinQuoted(state.PVCNames(unread))),
			advice.StartUnreadPods.With("replicas", len(c.Members)), state.WithVolumesOf(advice.DeleteUnusedPVCs, unread...))
	}
	if len(undeclarable) > 0 {
		return awaitUndeterminedMembers(c, survey, fmt.Sprintf("The recovery cannot begin while a member may have writes that no other has. %s. "+
			"spec.lostMembers does not apply to such a member", describeUnreachable(undeclarable, nil)),
			state.WithVolumesOf(advice.AcceptLossOfWrites, list.Map(undeclarable, absentMember.member)...))
	}
	declareLost := declareLostAdvice(survey, restoreName)
	isTerminating := func(m absentMember) bool { return m.Pod == state.PodTerminating } // A pod on a dead node never stops.
	return awaitUndeterminedMembers(c, survey,
		"The recovery cannot begin while a member may still have data. "+describeUnreachable(survey.undetermined, survey.unknownMembers), declareLost).
		Advise(declareLost.If(slices.ContainsFunc(survey.undetermined, isTerminating)))
}

// awaitUndeterminedMembers waits while the pods of these members are only stopping or starting, up to
// spec.quorumLoss.after. Any other case that lasts needs the user, and gets the last resort.
func awaitUndeterminedMembers(c *state.Cluster, survey memberSurvey, cause string, lastResort advice.Advice) *decision.Decision {
	needsUser := slices.ContainsFunc(survey.undetermined, func(m absentMember) bool { return m.Pod == state.PodRunning || m.Problem != nil })
	if needsUser || len(survey.undetermined) == 0 || len(survey.unknownMembers) > 0 || c.QuorumLossTimedOut {
		return decision.Blocked(reason.QuorumLost, cause, state.AdviceFor(list.Map(survey.undetermined, absentMember.member)...)...).
			OrAdvise(advice.BringMembersBack).Advise(lastResort).IfLasting()
	}
	return decision.Wait(reason.QuorumLost, cause).Note("Quorate waits for these pods")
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

func declareLostAdvice(survey memberSurvey, restoreName string) advice.Advice {
	lost := slices.Clone(survey.declaredLost) // A merge patch replaces the whole list.
	for _, m := range survey.undetermined {
		lost = append(lost, m.ids...)
	}
	for _, entry := range survey.unknownMembers {
		lost = append(lost, entry.ID)
	}
	lost = slices.Compact(slices.Sorted(slices.Values(lost)))
	if restoreName == "" {
		return advice.RecoverWithoutMembers.With("ids", list.JoinIDs(lost))
	}
	return advice.DeclareMembersLost.With("restore", restoreName, "ids", list.JoinIDs(lost))
}
