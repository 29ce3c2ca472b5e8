package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// bootstrapCluster forms a cluster exactly once. It records a bootstrap, authorizes its volumes, and waits for a
// linearizable read to prove a quorum.
func bootstrapCluster(p *planner) *Decision {
	switch {
	case p.IsFormed():
		return nil
	case p.Record.Bootstrap == nil && p.StatefulSetReplicas != state.NoStatefulSet && p.StatefulSetReplicas != p.TargetSize():
		return act(action.ScaleStatefulSet{From: p.StatefulSetReplicas, To: p.TargetSize()}, reason.Creating,
			fmt.Sprintf("Bootstrapping the cluster with %d members.", p.TargetSize()))
	case p.Record.Bootstrap == nil:
		return beginBootstrap(p)
	case p.StatefulSetReplicas != state.NoStatefulSet && p.StatefulSetReplicas < p.podsForBootstrap():
		return act(action.ScaleStatefulSet{From: p.StatefulSetReplicas, To: p.podsForBootstrap()}, reason.Repairing, fmt.Sprintf(
			"The StatefulSet was scaled to %d while the cluster forms with %d members; the others start again.",
			p.StatefulSetReplicas, p.podsForBootstrap()))
	case p.Record.Bootstrap.Discarding:
		return discardFailedBootstrap(p)
	default:
		return formCluster(p)
	}
}

// podsForBootstrap returns the number of pods that is needed to mount all volumes of the recorded bootstrap.
func (p *planner) podsForBootstrap() (pods int) {
	for i, m := range p.Members {
		if _, ok := p.Record.Bootstrap.GrantedVolumeID(m.Name); ok {
			pods = i + 1
		}
	}
	return pods
}

// initialMembers returns the members that take part in the bootstrap, which have the lowest ordinals.
func (p *planner) initialMembers() []state.Member { return p.FirstMembers(p.TargetSize()) }

// formCluster authorizes the volumes of the recorded bootstrap, and waits for a linearizable read to succeed. The
// bootstrap fails if a volume is lost before the first quorum.
func formCluster(p *planner) *Decision {
	bootstrap := p.Record.Bootstrap
	candidates := p.initialMembers()
	if d := recordIfFormed(p, candidates); d != nil {
		return d
	}
	if lost := describeLostBootstrapVolumes(bootstrap, candidates); len(lost) > 0 {
		return act(action.FailBootstrap{Token: bootstrap.Token, Members: bootstrap.Members}, reason.RetryingBootstrap,
			fmt.Sprintf("The bootstrap failed before there was a quorum: %s. Wiping its volumes and starting again.", strings.Join(lost, "; ")))
	}
	if d := checkMembersCanStart(candidates); d != nil {
		return d
	}
	if ready := membersToAuthorize(bootstrap, candidates); len(ready) > 0 {
		return act(action.AuthorizeVolumes{Members: state.MemberNames(ready)}, reason.Forming,
			fmt.Sprintf("Authorizing %s to form the cluster.", list.Join(state.MemberNames(ready))))
	}
	if absent := state.MembersWithoutReport(candidates); len(absent) > 0 {
		return awaitMembers(absent, reason.Forming, fmt.Sprintf("Forming the cluster. Waiting for %s.", state.NotReadyMessages(absent)))
	}
	if d := reportOperatorUnauthorized(p); d != nil { // The restored backup may have authentication enabled.
		return d
	}
	return wait(reason.Forming, fmt.Sprintf("Forming the cluster. Waiting for %s to elect a leader.", list.Join(state.MemberNames(candidates))))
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
func discardFailedBootstrap(p *planner) *Decision {
	bootstrap := p.Record.Bootstrap
	authorized := list.Filter(p.Members, func(m state.Member) bool {
		return m.Agent != nil && m.Agent.Volume.Authorization != nil && m.Agent.Volume.Authorization.Token == bootstrap.Token
	})
	wipeable := list.Filter(authorized, func(m state.Member) bool {
		return m.Agent.State != memberapi.StateStopping && (!m.RefusesToStart() || m.Agent.Volume.Contents != memberapi.ContentsData)
	})
	if len(wipeable) > 0 {
		return act(action.DiscardBootstrap{Token: bootstrap.Token, Members: state.MemberNames(wipeable)}, reason.RetryingBootstrap,
			fmt.Sprintf("Wiping the volumes of %s after the failed bootstrap.", list.Join(state.MemberNames(wipeable))))
	}
	if m, found := list.First(authorized, state.Member.RefusesToStart); found {
		return blocked(reason.MemberCannotStart, fmt.Sprintf(
			"A volume of the failed bootstrap cannot be wiped: %s. It never served a client. Delete the PVC of %s, then its pod.",
			m.NotReadyMessage(), m.Name))
	}
	isInBootstrap := func(m state.Member) bool { _, ok := bootstrap.GrantedVolumeID(m.Name); return ok }
	if absent := state.MembersWithoutReport(list.Filter(p.Members, isInBootstrap)); len(absent) > 0 {
		return awaitMembers(absent, reason.RetryingBootstrap,
			fmt.Sprintf("Every volume of the failed bootstrap must be wiped first. Waiting for %s.", state.NotReadyMessages(absent)))
	}
	return act(action.ForgetBootstrap{}, reason.RetryingBootstrap, "All volumes of the failed bootstrap are wiped.")
}

// checkMembersCanStart blocks the bootstrap if an agent rejects its volume or its configuration.
func checkMembersCanStart(candidates []state.Member) *Decision {
	if m, found := list.First(candidates, state.Member.RefusesToStart); found {
		return blocked(reason.MemberCannotStart, fmt.Sprintf("%s (%s).", m.NotReadyMessage(), m.RefusalReason()))
	}
	return nil
}

// awaitAgents waits until the pods of all initial members run and their agents answer.
func awaitAgents(p *planner, candidates, absent []state.Member) *Decision {
	message := fmt.Sprintf("The cluster forms when all its pods are up. %d of %d pods are up.", len(candidates)-len(absent), p.TargetSize())
	if len(absent) > 0 {
		message += " Waiting for " + state.NotReadyMessages(absent) + "."
	}
	if state.FirstProblemReason(absent) != "" {
		message += p.lastResort(p.rollbackAdvice())
	}
	return awaitMembers(absent, reason.PodsStarting, message)
}

// recordIfFormed records the cluster as formed once it answers a linearizable read with a cluster ID for which a
// candidate was authorized.
func recordIfFormed(p *planner, candidates []state.Member) *Decision {
	for _, m := range candidates {
		if m.Agent == nil || m.Agent.Volume.Authorization == nil {
			continue
		}
		if auth := m.Agent.Volume.Authorization; p.HasQuorumAs(auth.ClusterID) {
			return act(p.recordFormed(auth.ClusterID), reason.Formed, fmt.Sprintf("The members have formed cluster %s.", auth.ClusterID))
		}
	}
	return nil
}
