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

// bootstrapCluster forms a cluster, once: grant, authorize, and the quorum's own word.
func bootstrapCluster(w *planner) *Decision {
	switch {
	case w.IsFormed():
		return nil
	case w.Record.Bootstrap == nil && w.Pods != state.NoStatefulSet && w.Pods != w.TargetSize():
		return act(action.ScaleStatefulSet{From: w.Pods, To: w.TargetSize()}, reason.Creating, fmt.Sprintf("Bootstrapping the cluster with %d members.", w.TargetSize()))
	case w.Record.Bootstrap == nil:
		return beginBootstrap(w)
	case w.Pods != state.NoStatefulSet && w.Pods < w.granted():
		return act(action.ScaleStatefulSet{From: w.Pods, To: w.granted()}, reason.Repairing, fmt.Sprintf("The StatefulSet was scaled to %d while the cluster forms with %d members; the others start again.", w.Pods, w.granted()))
	case w.Record.Bootstrap.Discarding:
		return discard(w)
	default:
		return form(w)
	}
}

// granted is how many pods it takes to reach all volumes of the grant.
func (w *planner) granted() (pods int) {
	for i, m := range w.Members {
		if _, ok := w.Record.Bootstrap.GrantedVolumeID(m.Name); ok {
			pods = i + 1
		}
	}
	return pods
}

// initialMembers are the members that the bootstrap is about: the lowest ordinals.
func (w *planner) initialMembers() []state.Member { return w.FirstMembers(w.TargetSize()) }

// form hands the grant out and waits for a quorum's linearizable answer. A
// disk lost before any quorum existed ends the bootstrap.
func form(w *planner) *Decision {
	b := w.Record.Bootstrap
	candidates := w.initialMembers()
	if d := recordIfFormed(w, candidates); d != nil {
		return d
	}
	if lost := lostInBootstrap(b, candidates); len(lost) > 0 {
		return act(action.FailBootstrap{Token: b.Token, Members: b.Members}, reason.RetryingBootstrap, fmt.Sprintf("The bootstrap failed before there was a quorum: %s. Wiping its volumes and starting again.", strings.Join(lost, "; ")))
	}
	if d := refusingMember(candidates); d != nil {
		return d
	}
	if ready := authorizable(b, candidates); len(ready) > 0 {
		return act(action.AuthorizeVolumes{Members: state.MemberNames(ready)}, reason.Forming, fmt.Sprintf("Authorizing %s to form the cluster.", list.Join(state.MemberNames(ready))))
	}
	if absent := state.MembersWithoutReport(candidates); len(absent) > 0 {
		return await(absent, reason.Forming, fmt.Sprintf("Forming the cluster. Waiting for %s.", state.NotReadyMessages(absent)))
	}
	if d := refusesOperator(w); d != nil { // so is the backup that it begins with
		return d
	}
	return wait(reason.Forming, fmt.Sprintf("Forming the cluster. Waiting for %s to elect a leader.", list.Join(state.MemberNames(candidates))))
}

// lostInBootstrap says which volumes can no longer take part: replaced, corrupt, without
// the snapshot that is to be restored there, for it was spoilt on the volume, or
// authorized for another bootstrap by a message that arrived late. A volume that
// cannot be identified is not lost.
func lostInBootstrap(b *state.Bootstrap, candidates []state.Member) []string {
	var lost []string
	for _, m := range candidates {
		if m.Agent == nil || m.Agent.Volume.ID == "" {
			continue
		}
		v := m.Agent.Volume
		granted, _ := b.GrantedVolumeID(m.Name)
		switch {
		case v.ID != granted:
			lost = append(lost, fmt.Sprintf("%s has volume %s instead of %s", m.Name, v.ID, granted))
		case v.Authorization != nil && v.Authorization.Token != b.Token:
			lost = append(lost, fmt.Sprintf("the volume of %s belongs to another bootstrap, %s", m.Name, v.Authorization.Token))
		case m.IsDataLossConfirmed():
			lost = append(lost, m.NotReadyMessage())
		case b.Restore != nil && m.Agent.State == memberapi.StateWaiting && !hasSnapshot(m, b.Restore.SHA256):
			lost = append(lost, fmt.Sprintf("%s has lost the snapshot to restore", m.Name))
		}
	}
	return lost
}

// authorizable are the members that wait on the very volume that was granted.
func authorizable(b *state.Bootstrap, candidates []state.Member) []state.Member {
	return list.Filter(candidates, func(m state.Member) bool {
		if m.Agent == nil || m.Agent.State != memberapi.StateWaiting {
			return false
		}
		granted, ok := b.GrantedVolumeID(m.Name)
		a := m.Agent.Volume.Authorization
		return ok && m.Agent.Volume.ID == granted && (a == nil || a.Token == b.Token)
	})
}

// discard wipes what a failed bootstrap left, then forgets it. An agent that cannot
// run etcd on its volume cannot tell that no key was ever written, and refuses
// to wipe it: somebody has to take the claim away.
func discard(w *planner) *Decision {
	b := w.Record.Bootstrap
	holders := list.Filter(w.Members, func(m state.Member) bool {
		return m.Agent != nil && m.Agent.Volume.Authorization != nil && m.Agent.Volume.Authorization.Token == b.Token
	})
	wipeable := list.Filter(holders, func(m state.Member) bool {
		return m.Agent.State != memberapi.StateStopping && (!m.RefusesToStart() || m.Agent.Volume.Contents != memberapi.ContentsData)
	})
	if len(wipeable) > 0 {
		return act(action.DiscardBootstrap{Token: b.Token, Members: state.MemberNames(wipeable)}, reason.RetryingBootstrap, fmt.Sprintf("Wiping the volumes of %s after the failed bootstrap.", list.Join(state.MemberNames(wipeable))))
	}
	if m, found := list.First(holders, state.Member.RefusesToStart); found {
		return blocked(reason.MemberCannotStart, fmt.Sprintf("A volume of the failed bootstrap cannot be wiped: %s. It never served a client. Delete the PVC of %s, then its pod.", m.NotReadyMessage(), m.Name))
	}
	if absent := state.MembersWithoutReport(list.Filter(w.Members, func(m state.Member) bool { _, ok := b.GrantedVolumeID(m.Name); return ok })); len(absent) > 0 {
		return await(absent, reason.RetryingBootstrap, fmt.Sprintf("Every volume of the failed bootstrap must be wiped first. Waiting for %s.", state.NotReadyMessages(absent)))
	}
	return act(action.ForgetBootstrap{}, reason.RetryingBootstrap, "All volumes of the failed bootstrap are wiped.")
}

// refusingMember stops a bootstrap in which an agent refuses its disk or configuration.
func refusingMember(candidates []state.Member) *Decision {
	if m, found := list.First(candidates, state.Member.RefusesToStart); found {
		return blocked(reason.MemberCannotStart, fmt.Sprintf("%s (%s).", m.NotReadyMessage(), m.Agent.Reason))
	}
	return nil
}

// awaitAgents waits for pods and agents.
func awaitAgents(w *planner, candidates, absent []state.Member) *Decision {
	message := fmt.Sprintf("The cluster forms when all its pods are up. %d of %d pods are up.", len(candidates)-len(absent), w.TargetSize())
	if len(absent) > 0 {
		message += " Waiting for " + state.NotReadyMessages(absent) + "."
	}
	if state.FirstProblemReason(absent) != "" {
		message += w.rollbackAdvice()
	}
	return await(absent, reason.PodsStarting, message)
}

// recordIfFormed takes the quorum's own word: a cluster that these members were
// authorized for and that gives a linearizable answer is formed.
func recordIfFormed(w *planner, candidates []state.Member) *Decision {
	for _, m := range candidates {
		if m.Agent == nil || m.Agent.Volume.Authorization == nil {
			continue
		}
		if a := m.Agent.Volume.Authorization; w.HasQuorumAs(a.ClusterID) {
			return act(action.RecordFormed{ClusterID: a.ClusterID}, reason.Formed, fmt.Sprintf("Cluster %s has a quorum.", a.ClusterID))
		}
	}
	return nil
}
