package recovery

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ReportQuorumLoss explains why a formed cluster answers no linearizable read. It never restarts, removes or wipes a
// member, because without a quorum each of these actions destroys evidence.
func ReportQuorumLoss(c *state.Cluster) *decision.Decision {
	if c.HasQuorum() {
		return nil
	}
	if c.Etcd.QuorumReadOK {
		return decision.Blocked(reason.VolumeMismatch, fmt.Sprintf(
			"The members answer as cluster %s, but this EtcdCluster is cluster %s. Quorate changes nothing. The volumes have the data of that other cluster",
			c.Etcd.ClusterID, c.Record.ClusterID), advice.ReturnVolume)
	}
	if d := decision.ReportOperatorUnauthorized(c); d != nil {
		return d
	}
	expected := c.ExpectedMembers()
	if copies := list.Filter(expected, state.Member.HasForeignVolume); len(copies) > 0 {
		d := decision.Blocked(reason.VolumesCopied, copies[0].NotReadyMessage(), state.AdviceFor(copies[0])...)
		if moreCopies := copies[1:]; len(moreCopies) > 0 {
			d.Note("The same applies to " + list.Join(state.MemberNames(moreCopies)))
		}
		return d.OrInspect(copies)
	}
	readError := message.Clause(c.Etcd.Error)
	if c.HasHealthyMajority() {
		return decision.Wait(reason.MembersUnreachable, fmt.Sprintf("etcd did not answer the operator (%s), but most members report that they are healthy, "+
			"so they may still serve clients", readError)).Advise(advice.CheckOperatorNetwork)
	}
	if d := cmp.Or(reportPermanentQuorumLoss(c, expected), reportUnknownVoters(c, expected)); d != nil {
		return d
	}
	unhealthy := list.Filter(expected, func(m state.Member) bool { return !m.IsHealthy() })
	anyStuck := slices.ContainsFunc(unhealthy, func(m state.Member) bool { return m.RefusesToStart() || m.HasLastingProblem() || m.IsEtcdStuck() })
	if c.Waking && !anyStuck && len(unhealthy) > 0 {
		return decision.Wait(reason.Waking,
			fmt.Sprintf("The cluster was hibernated, and its members are starting. Waiting for %s.", state.NotReadyMessages(unhealthy)))
	}
	d := decision.Wait(reason.QuorumLost, fmt.Sprintf("No quorum of members answers (%s)", readError))
	if len(unhealthy) > 0 {
		d.Note("Waiting for " + state.NotReadyMessages(withoutSurvivors(unhealthy))).Advise(state.AdviceFor(unhealthy...)...)
	}
	d.Note("Without a quorum, Quorate does not remove members or delete data")
	unreachable := list.Filter(expected, func(m state.Member) bool { return m.Pod == state.PodRunning && m.Agent == nil })
	switch {
	case anyStuck:
		d.Outcome = decision.OutcomeBlocked
		d.Note("The cluster recovers by itself as soon as a majority of its members runs").OrAdvise(advice.BringMembersBack)
	case len(unreachable) > 0 && !slices.ContainsFunc(expected, state.IsLeaderless):
		d.Reason = reason.MembersUnreachable
		return d.Join(explainUnreachable(c, unreachable))
	}
	return d.Advise(survivorAdvice(c))
}

// survivorAdvice offers a recovery without the members on failed nodes, if a voter with data has survived them.
func survivorAdvice(c *state.Cluster) advice.Advice {
	survey := surveyMembers(c, nil)
	mayReturn := func(m absentMember) bool {
		return m.Problem == nil || m.Problem.Reason != reason.NodeNotReady || !canDeclareLost(c, m)
	}
	if len(survey.undetermined) == 0 || slices.ContainsFunc(survey.undetermined, mayReturn) || len(survey.trustedVoters()) == 0 || c.RequiredFence() != 0 {
		return advice.Advice{}
	}
	return declareLostAdvice(survey, "").If(len(survey.possibleQuorum()) == 0 && !c.Record.Restore.InProgress())
}

// withoutSurvivors omits the members that only lack a leader, because they need no repair. It keeps them if there are no others.
func withoutSurvivors(unhealthy []state.Member) []state.Member {
	missing := list.Filter(unhealthy, func(m state.Member) bool {
		return !state.IsLeaderless(m) || m.Problem != nil || m.IsDiskStalled() || m.IsEtcdStuck() || m.Agent.Message != ""
	})
	if len(missing) == 0 {
		return unhealthy
	}
	return missing
}

// explainUnreachable is for pods that do not answer. It suggests a network problem only if there is no other explanation.
func explainUnreachable(c *state.Cluster, unreachable []state.Member) (m message.Message) {
	if len(list.Filter(unreachable, state.Member.SeemsToRestart)) == len(unreachable) {
		// The note about a recent crash has better advice, which must come first.
		hasCrashAdvice := slices.ContainsFunc(unreachable, func(m state.Member) bool { return m.RecentCrash != nil && len(m.RecentCrash.Advice) > 0 })
		return m.Note("The container may be restarting").Advise(advice.InspectPod.With("pod", unreachable[0].Name).If(!hasCrashAdvice))
	}

	// At first, the kubelet has not reported yet if a container has ended.
	hasOtherCause := func(m state.Member) bool { return m.FailsTLSHandshake() || m.RecentCrash != nil || m.Problem != nil }
	suspectsNetwork := !c.OutageIsNew && !slices.ContainsFunc(unreachable, hasOtherCause)
	return m.Note("The operator cannot reach the members, but they may still serve clients").Advise(advice.CheckOperatorNetwork.If(suspectsNetwork))
}

// reportPermanentQuorumLoss reports that the quorum cannot return by itself: all members with data are up, and all
// other members have lost their data. An empty volume alone does not prove that, because it may never have stored a member.
func reportPermanentQuorumLoss(c *state.Cluster, expected []state.Member) *decision.Decision {
	vanished := c.VanishedMembers()
	lost := append(list.Filter(expected, c.HasNoUsableData), vanished...)
	mayReturn := list.Filter(expected, func(m state.Member) bool { return !c.HasNoUsableData(m) && !state.IsLeaderless(m) })
	expected = slices.Concat(expected, vanished)
	survey := surveyMembers(c, nil)
	if len(lost) == 0 || len(mayReturn) > 0 || len(survey.possibleQuorum()) > 0 {
		return nil // If the members with data are a quorum, they elect a leader by themselves.
	}
	restorable, found := mostCompleteDatabase(lost)
	symptom, rebind := "have no data", advice.ReturnVolume
	switch {
	case len(list.Filter(lost, hasDamagedDatabase)) == len(lost):
		symptom, rebind = "have a damaged database", advice.Advice{}
	case found:
		symptom, rebind = "cannot start", advice.Advice{}
	}
	d := decision.Blocked(reason.QuorumLost, fmt.Sprintf("Quorum is lost and does not come back by itself: %d of %d members %s. %s",
		len(lost), len(expected), symptom, state.JoinCauses(list.Map(lost, explainLoss))), rebind).Note(survey.corruptionNote(), "Quorate changes nothing")
	switch {
	case len(lost) == len(expected) && found:
		return d.Advise(c.DatabaseRestoreAdvice(restorable).Proven())
	case len(lost) == len(expected):
		return d.Advise(c.RestoreAdvice().Proven())
	case found:
		d.Note(fmt.Sprintf("The database of %s can be read, up to revision %d. If it has writes that the survivor lacks, a recovery stops and deletes nothing",
			restorable.Name, restorable.Agent.Database.Revision))
	}
	return d.Advise(advice.RecoverFromSurvivor.Proven())
}

// explainLoss prefers the evidence to the problem of the member's pod, whose advice cannot bring a lost volume back.
func explainLoss(m state.Member) state.Explanation {
	if m.Agent == nil && m.VolumeLossEvidence != "" {
		return state.Explanation{Subject: string(m.Name), Cause: m.VolumeLossEvidence}
	}
	return state.Explanation{Subject: string(m.Name), Cause: m.NotReadyCause()}
}

func hasDamagedDatabase(m state.Member) bool {
	return m.Agent != nil && m.Agent.Reason == memberapi.ReasonCorruptDatabase
}

// reportUnknownVoters reports that all pods are up, but a quorum needs voters that are not among them. Those voters
// were added by hand, or Kubernetes was restored from a backup that predates a scale-out.
func reportUnknownVoters(c *state.Cluster, expected []state.Member) *decision.Decision {
	survey := surveyMembers(c, nil)
	unknownVoters := survey.unknownMembers.Voters()
	if len(unknownVoters) == 0 || len(survey.possibleQuorum()) > 0 ||
		slices.ContainsFunc(expected, func(m state.Member) bool { return !state.IsLeaderless(m) || m.IsDiskStalled() }) {
		return nil
	}
	return decision.Blocked(reason.QuorumLost,
		fmt.Sprintf("Quorum is lost, because etcd counts voters that do not answer. %s. Quorate changes nothing", describeUnreachable(nil, unknownVoters)),
		advice.BringMembersBack, declareLostAdvice(survey, "")).IfLasting()
}
