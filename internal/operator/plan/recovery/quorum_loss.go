package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

const lostQuorumGuide = "https://github.com/quorate/quorate/blob/main/docs/lost-quorum.md"

// ReportQuorumLoss explains why a formed cluster answers no linearizable read. It never restarts, removes or wipes a
// member, because without a quorum each of these actions destroys evidence.
func ReportQuorumLoss(c *state.Cluster) *decision.Decision {
	if c.HasQuorum() {
		return nil
	}
	if c.Etcd.QuorumReadOK {
		return decision.Blocked(reason.VolumeMismatch, wrongClusterIDMessage(c))
	}
	if d := decision.ReportOperatorUnauthorized(c); d != nil {
		return d
	}
	expected := c.ExpectedMembers()
	if copies := list.Filter(expected, state.Member.HasForeignVolume); len(copies) > 0 {
		message := copies[0].NotReadyMessage() + "."
		if moreCopies := copies[1:]; len(moreCopies) > 0 {
			message += fmt.Sprintf(" The same applies to %s.", list.Join(state.MemberNames(moreCopies)))
		}
		return decision.Blocked(reason.VolumesCopied, message)
	}
	readError := strings.TrimSuffix(c.Etcd.Error, ".")
	if c.HasHealthyMajority() {
		return decision.Wait(reason.MembersUnreachable, fmt.Sprintf("etcd did not answer the operator (%s), but most members report that they are healthy, "+
			"so they may still serve clients. If this lasts, check the network between the operator and the pods (port 2379).", readError))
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
	message := fmt.Sprintf("No quorum of members answers (%s).", readError)
	if len(unhealthy) > 0 {
		message += " Waiting for " + state.NotReadyMessages(withoutSurvivors(unhealthy)) + "."
	}
	message += " Without a quorum, Quorate does not remove members or delete data."
	if anyStuck {
		return decision.Blocked(reason.QuorumLost, message+" Fix what stops these members. The cluster recovers by itself as soon as a majority of its members runs.")
	}
	unreachable := list.Filter(expected, func(m state.Member) bool { return m.Pod == state.PodRunning && m.Agent == nil })
	if len(unreachable) > 0 && !slices.ContainsFunc(expected, state.IsLeaderless) {
		return decision.Wait(reason.MembersUnreachable, message+unreachableAdvice(unreachable))
	}
	return decision.Wait(reason.QuorumLost, message)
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

// unreachableAdvice returns advice for pods that do not answer. It suggests a network problem only if there is no
// other explanation.
func unreachableAdvice(unreachable []state.Member) string {
	const mayServeNote = " The operator cannot reach the members, but they may still serve clients."
	switch {
	case len(list.Filter(unreachable, state.Member.SeemsToRestart)) == len(unreachable):
		return fmt.Sprintf(" The container may be restarting. If this repeats, `kubectl describe pod %s` says why it ended.", unreachable[0].Name)
	case slices.ContainsFunc(unreachable, state.Member.FailsTLSHandshake):
		return mayServeNote
	default:
		return mayServeNote + " Check the network between the operator and the pods."
	}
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
	if found && len(lost) == len(expected) {
		return decision.Blocked(reason.QuorumLost, fmt.Sprintf(
			"Quorum is lost and does not come back by itself: no member can start. %s Until then, Quorate changes nothing.",
			restorable.RestorableMessage()))
	}
	symptom, lead := "have no data", "If you cannot bind their old volumes again"
	switch {
	case len(list.Filter(lost, hasDamagedDatabase)) == len(lost):
		symptom, lead = "have a damaged database", "To recover"
	case found:
		symptom, lead = "cannot start", "To recover"
	}
	advice := fmt.Sprintf("run `kubectl quorate restore %s --survivor`, or apply an EtcdRestore with spec.source: Survivor. "+
		"Writes that only the lost members had are then gone.", lost[0].ClusterName())
	if len(lost) == len(expected) {
		advice = fmt.Sprintf("restore a backup: run `kubectl quorate restore %s`, or apply an EtcdRestore with spec.source: Backup.", lost[0].ClusterName())
	} else if found {
		advice += fmt.Sprintf(" The database of %s can be read, up to revision %d. Nothing is deleted if it goes further than the survivor.",
			restorable.Name, restorable.Agent.Database.Revision)
	}
	return decision.Blocked(reason.QuorumLost, fmt.Sprintf(
		"Quorum is lost and does not come back by itself: %d of %d members %s. %s.%s %s, %s Until then, Quorate changes nothing. See %s.",
		len(lost), len(expected), symptom, state.JoinCauses(list.Map(lost, explainLoss)), survey.corruptionNote(), lead, advice, lostQuorumGuide))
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
	return decision.BlockedOnceLasted(c, reason.QuorumLost,
		fmt.Sprintf("Quorum is lost, because etcd counts voters that do not answer. %s.", describeUnreachable(nil, unknownVoters)),
		"Bring them back if you can. If they will never run again, apply an EtcdRestore with spec.source: Survivor that names them in spec.lostMembers. "+
			"Until then, Quorate changes nothing. See "+lostQuorumGuide+".")
}

func wrongClusterIDMessage(c *state.Cluster) string {
	return fmt.Sprintf(
		"The members answer as cluster %s, but this EtcdCluster is cluster %s. Quorate changes nothing. "+
			"Keep the other cluster's data: set the reclaim policy of its PersistentVolumes to Retain. "+
			"Then bind the volumes of this cluster again (https://github.com/quorate/quorate/blob/main/docs/volumes.md#bind-a-volume-again).",
		c.Etcd.ClusterID, c.Record.ClusterID)
}
