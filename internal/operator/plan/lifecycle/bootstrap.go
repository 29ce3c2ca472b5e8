package lifecycle

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// BootstrapCluster forms a cluster exactly once. It records a bootstrap, authorizes its volumes, and waits for a
// linearizable read to prove a quorum.
func BootstrapCluster(c *state.Cluster) *decision.Decision {
	switch {
	case c.IsFormed():
		return nil
	case c.Record.Bootstrap == nil && c.StatefulSetReplicas != state.NoStatefulSet && c.StatefulSetReplicas != c.TargetSize():
		return decision.Act(action.ScaleStatefulSet{From: c.StatefulSetReplicas, To: c.TargetSize()}, reason.Creating,
			fmt.Sprintf("Bootstrapping the cluster with %d members.", c.TargetSize()))
	case c.Record.Bootstrap == nil:
		return beginBootstrap(c)
	case c.StatefulSetReplicas != state.NoStatefulSet && c.StatefulSetReplicas < podsForBootstrap(c):
		return decision.Act(action.ScaleStatefulSet{From: c.StatefulSetReplicas, To: podsForBootstrap(c)}, reason.Repairing, fmt.Sprintf(
			"The StatefulSet was scaled to %d while the cluster forms with %d members; the others start again.",
			c.StatefulSetReplicas, podsForBootstrap(c)))
	case c.Record.Bootstrap.Discarding:
		return discardFailedBootstrap(c)
	default:
		return formCluster(c)
	}
}

// podsForBootstrap returns the number of pods that is needed to mount all volumes of the recorded bootstrap.
func podsForBootstrap(c *state.Cluster) (pods int) {
	for i, m := range c.Members {
		if _, ok := c.Record.Bootstrap.GrantedVolumeID(m.Name); ok {
			pods = i + 1
		}
	}
	return pods
}

// formCluster authorizes the volumes of the recorded bootstrap, and waits for a linearizable read to succeed. The
// bootstrap fails if a volume is lost before the first quorum.
func formCluster(c *state.Cluster) *decision.Decision {
	bootstrap := c.Record.Bootstrap
	candidates := c.InitialMembers()
	if d := recordIfFormed(c, candidates); d != nil {
		return d
	}
	if lost := describeLostBootstrapVolumes(bootstrap, candidates); len(lost) > 0 {
		return decision.Act(action.FailBootstrap{Token: bootstrap.Token, Members: bootstrap.Members}, reason.RetryingBootstrap,
			fmt.Sprintf("The bootstrap failed before there was a quorum: %s. Wiping its volumes and starting again.", strings.Join(lost, "; ")))
	}
	if d := checkMembersCanStart(candidates); d != nil {
		return d
	}
	if ready := membersToAuthorize(bootstrap, candidates); len(ready) > 0 {
		return decision.Act(action.AuthorizeVolumes{Members: state.MemberNames(ready)}, reason.Forming,
			fmt.Sprintf("Authorizing %s to form the cluster.", list.Join(state.MemberNames(ready))))
	}
	if absent := state.MembersWithoutReport(candidates); len(absent) > 0 {
		return decision.AwaitMembers(absent, reason.Forming, fmt.Sprintf("Forming the cluster. Waiting for %s.", state.NotReadyMessages(absent)))
	}
	if d := decision.ReportOperatorUnauthorized(c); d != nil { // The restored backup may have authentication enabled.
		return d
	}
	return decision.Wait(reason.Forming, fmt.Sprintf("Forming the cluster. Waiting for %s to elect a leader.", list.Join(state.MemberNames(candidates))))
}

// describeLostBootstrapVolumes returns a message clause for each volume that can no longer take part in the bootstrap.
// Such a volume was replaced, is corrupt, has lost the staged snapshot to corruption, or was authorized for another
// bootstrap by a delayed request. A volume that cannot be identified does not count as lost.
func describeLostBootstrapVolumes(bootstrap *state.Bootstrap, candidates []state.Member) []string {
	var lost []string
	for _, m := range candidates {
		if m.Agent == nil || m.Agent.Volume.ID == "" {
			continue
		}
		volume := m.Agent.Volume
		grantedID, _ := bootstrap.GrantedVolumeID(m.Name)
		switch {
		case volume.ID != grantedID:
			lost = append(lost, fmt.Sprintf("%s has volume %s instead of %s", m.Name, volume.ID, grantedID))
		case volume.Authorization != nil && volume.Authorization.Token != bootstrap.Token:
			lost = append(lost, fmt.Sprintf("the volume of %s belongs to another bootstrap, %s", m.Name, volume.Authorization.Token))
		case m.IsDataLossConfirmed():
			lost = append(lost, m.NotReadyMessage())
		case bootstrap.Restore != nil && m.Agent.State == memberapi.StateWaiting && !hasSnapshot(m, bootstrap.Restore.SHA256):
			lost = append(lost, fmt.Sprintf("%s has lost the snapshot to restore", m.Name))
		}
	}
	return lost
}

// membersToAuthorize returns the candidates that wait on exactly the volume that the bootstrap names.
func membersToAuthorize(bootstrap *state.Bootstrap, candidates []state.Member) []state.Member {
	return list.Filter(candidates, func(m state.Member) bool {
		if m.Agent == nil || m.Agent.State != memberapi.StateWaiting {
			return false
		}
		grantedID, ok := bootstrap.GrantedVolumeID(m.Name)
		auth := m.Agent.Volume.Authorization
		return ok && m.Agent.Volume.ID == grantedID && (auth == nil || auth.Token == bootstrap.Token)
	})
}

// discardFailedBootstrap wipes the volumes of a failed bootstrap, and then removes it from the status. An agent that
// cannot run etcd on its volume cannot verify that no key was ever written, so it refuses to wipe the volume. The user
// must then delete the PVC.
func discardFailedBootstrap(c *state.Cluster) *decision.Decision {
	bootstrap := c.Record.Bootstrap
	authorized := list.Filter(c.Members, func(m state.Member) bool {
		return m.Agent != nil && m.Agent.Volume.Authorization != nil && m.Agent.Volume.Authorization.Token == bootstrap.Token
	})
	wipeable := list.Filter(authorized, func(m state.Member) bool {
		return m.Agent.State != memberapi.StateStopping && (!m.RefusesToStart() || m.Agent.Volume.Contents != memberapi.ContentsData)
	})
	if len(wipeable) > 0 {
		return decision.Act(action.DiscardBootstrap{Token: bootstrap.Token, Members: state.MemberNames(wipeable)}, reason.RetryingBootstrap,
			fmt.Sprintf("Wiping the volumes of %s after the failed bootstrap.", list.Join(state.MemberNames(wipeable))))
	}
	if m, found := list.First(authorized, state.Member.RefusesToStart); found {
		return decision.Blocked(reason.MemberCannotStart, fmt.Sprintf(
			"A volume of the failed bootstrap, which never served a client, cannot be wiped. %s",
			m.NotReadyMessage()), state.WithVolumesOf(advice.DiscardVolume, m).Proven())
	}
	isInBootstrap := func(m state.Member) bool { _, ok := bootstrap.GrantedVolumeID(m.Name); return ok }
	if absent := state.MembersWithoutReport(list.Filter(c.Members, isInBootstrap)); len(absent) > 0 {
		return decision.AwaitMembers(absent, reason.RetryingBootstrap,
			fmt.Sprintf("Every volume of the failed bootstrap must be wiped first. Waiting for %s.", state.NotReadyMessages(absent)))
	}
	return decision.Act(action.ForgetBootstrap{}, reason.RetryingBootstrap, "All volumes of the failed bootstrap are wiped.")
}

// checkMembersCanStart blocks the bootstrap if an agent rejects its volume or its configuration.
func checkMembersCanStart(candidates []state.Member) *decision.Decision {
	if m, found := list.First(candidates, state.Member.RefusesToStart); found {
		return decision.Blocked(reason.MemberCannotStart, fmt.Sprintf("%s (%s)", m.NotReadyMessage(), m.RefusalReason()), state.AdviceFor(m)...).
			OrInspect([]state.Member{m})
	}
	return nil
}

// awaitAgents waits until the pods of all initial members run and their agents answer.
func awaitAgents(c *state.Cluster, candidates, absent []state.Member) *decision.Decision {
	cause := fmt.Sprintf("The cluster forms when all its pods are up. %d of %d pods are up", len(candidates)-len(absent), c.TargetSize())
	if len(absent) > 0 {
		cause += ". Waiting for " + state.NotReadyMessages(absent)
	}
	return decision.AwaitMembers(absent, reason.PodsStarting, cause).Advise(rollbackAdvice(c).If(state.FirstProblemReason(absent) != ""))
}

// recordIfFormed records the cluster as formed once it answers a linearizable read with a cluster ID for which a
// candidate was authorized.
func recordIfFormed(c *state.Cluster, candidates []state.Member) *decision.Decision {
	for _, m := range candidates {
		if m.Agent == nil || m.Agent.Volume.Authorization == nil {
			continue
		}
		if auth := m.Agent.Volume.Authorization; c.HasQuorumAs(auth.ClusterID) {
			return decision.Act(decision.RecordFormed(c, auth.ClusterID), reason.Formed, fmt.Sprintf("The members have formed cluster %s.", auth.ClusterID))
		}
	}
	return nil
}
