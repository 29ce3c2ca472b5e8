package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// bootstrap forms a cluster, once: grant, authorize, and the quorum's own word.
func bootstrap(w *world) *Decision {
	switch {
	case w.formed():
		return nil
	case w.Record.Bootstrap == nil && w.Pods != NoStatefulSet && w.Pods != w.size():
		return act(ScaleStatefulSet{w.Pods, w.size()}, ReasonCreating, fmt.Sprintf("Bootstrapping the cluster with %d members.", w.size()))
	case w.Record.Bootstrap == nil:
		return beginBootstrap(w)
	case w.Pods != NoStatefulSet && w.Pods < w.granted():
		return act(ScaleStatefulSet{w.Pods, w.granted()}, ReasonRepairing, fmt.Sprintf("The StatefulSet was scaled to %d while the cluster forms with %d members; the others start again.", w.Pods, w.granted()))
	case w.Record.Bootstrap.Discarding:
		return discard(w)
	default:
		return form(w)
	}
}

// granted is how many pods it takes to reach all volumes of the grant.
func (w *world) granted() (pods int) {
	for i, m := range w.Members {
		if _, ok := w.Record.Bootstrap.volume(m.Name); ok {
			pods = i + 1
		}
	}
	return pods
}

// initialMembers are the members that the bootstrap is about: the lowest ordinals.
func (w *world) initialMembers() []Member { return w.lowest(w.size()) }

// form hands the grant out and waits for a quorum's linearizable answer. A
// disk lost before any quorum existed ends the bootstrap.
func form(w *world) *Decision {
	b := w.Record.Bootstrap
	candidates := w.initialMembers()
	if d := recordIfFormed(w, candidates); d != nil {
		return d
	}
	if lost := lostInBootstrap(b, candidates); len(lost) > 0 {
		return act(FailBootstrap{b.Token, b.Members}, ReasonRetryingBootstrap, fmt.Sprintf("The bootstrap failed before there was a quorum: %s. Wiping its volumes and starting again.", strings.Join(lost, "; ")))
	}
	if d := refusingMember(candidates); d != nil {
		return d
	}
	if ready := authorizable(b, candidates); len(ready) > 0 {
		return act(AuthorizeVolumes{memberNames(ready)}, ReasonForming, fmt.Sprintf("Authorizing %s to form the cluster.", join(memberNames(ready))))
	}
	if absent := silent(candidates); len(absent) > 0 {
		return await(absent, ReasonForming, fmt.Sprintf("Forming the cluster. Waiting for %s.", whys(absent)))
	}
	if d := refusesOperator(w); d != nil { // so is the backup that it begins with
		return d
	}
	return wait(ReasonForming, fmt.Sprintf("Forming the cluster. Waiting for %s to elect a leader.", join(memberNames(candidates))))
}

// lostInBootstrap says which volumes can no longer take part: replaced, corrupt, without
// the snapshot that is to be restored there, for it was spoilt on the volume, or
// authorized for another bootstrap by a message that arrived late. A volume that
// cannot be identified is not lost.
func lostInBootstrap(b *Bootstrap, candidates []Member) []string {
	var lost []string
	for _, m := range candidates {
		if m.Agent == nil || m.Agent.Volume.ID == "" {
			continue
		}
		v := m.Agent.Volume
		granted, _ := b.volume(m.Name)
		switch {
		case v.ID != granted:
			lost = append(lost, fmt.Sprintf("%s has volume %s instead of %s", m.Name, v.ID, granted))
		case v.Authorization != nil && v.Authorization.Token != b.Token:
			lost = append(lost, fmt.Sprintf("the volume of %s belongs to another bootstrap, %s", m.Name, v.Authorization.Token))
		case m.dataGone():
			lost = append(lost, m.Why())
		case b.Restore != nil && m.Agent.State == memberapi.StateWaiting && !hasSnapshot(m, b.Restore.SHA256):
			lost = append(lost, fmt.Sprintf("%s has lost the snapshot to restore", m.Name))
		}
	}
	return lost
}

// authorizable are the members that wait on the very volume that was granted.
func authorizable(b *Bootstrap, candidates []Member) []Member {
	return keep(candidates, func(m Member) bool {
		if m.Agent == nil || m.Agent.State != memberapi.StateWaiting {
			return false
		}
		granted, ok := b.volume(m.Name)
		a := m.Agent.Volume.Authorization
		return ok && m.Agent.Volume.ID == granted && (a == nil || a.Token == b.Token)
	})
}

// discard wipes what a failed bootstrap left, then forgets it. An agent that cannot
// run etcd on its volume cannot tell that no key was ever written, and refuses
// to wipe it: somebody has to take the claim away.
func discard(w *world) *Decision {
	b := w.Record.Bootstrap
	holders := keep(w.Members, func(m Member) bool {
		return m.Agent != nil && m.Agent.Volume.Authorization != nil && m.Agent.Volume.Authorization.Token == b.Token
	})
	wipeable := keep(holders, func(m Member) bool {
		return m.Agent.State != memberapi.StateStopping && (!m.refuses() || m.Agent.Volume.Contents != memberapi.ContentsData)
	})
	if len(wipeable) > 0 {
		return act(DiscardBootstrap{b.Token, memberNames(wipeable)}, ReasonRetryingBootstrap, fmt.Sprintf("Wiping the volumes of %s after the failed bootstrap.", join(memberNames(wipeable))))
	}
	if m, found := first(holders, Member.refuses); found {
		return blocked(ReasonMemberCannotStart, fmt.Sprintf("A volume of the failed bootstrap cannot be wiped: %s. It never served a client. Delete the PVC of %s, then its pod.", m.Why(), m.Name))
	}
	if absent := silent(keep(w.Members, func(m Member) bool { _, ok := b.volume(m.Name); return ok })); len(absent) > 0 {
		return await(absent, ReasonRetryingBootstrap, fmt.Sprintf("Every volume of the failed bootstrap must be wiped first. Waiting for %s.", whys(absent)))
	}
	return act(ForgetBootstrap{}, ReasonRetryingBootstrap, "All volumes of the failed bootstrap are wiped.")
}

// refusingMember stops a bootstrap in which an agent refuses its disk or configuration.
func refusingMember(candidates []Member) *Decision {
	if m, found := first(candidates, Member.refuses); found {
		return blocked(ReasonMemberCannotStart, fmt.Sprintf("%s (%s).", m.Why(), m.Agent.Reason))
	}
	return nil
}

// awaitAgents waits for pods and agents.
func awaitAgents(w *world, candidates, absent []Member) *Decision {
	message := fmt.Sprintf("The cluster forms when all its pods are up. %d of %d pods are up.", len(candidates)-len(absent), w.size())
	if len(absent) > 0 {
		message += " Waiting for " + whys(absent) + "."
	}
	if reasonOf(absent) != "" {
		message += w.rollbackAdvice()
	}
	return await(absent, ReasonPodsStarting, message)
}

// recordIfFormed takes the quorum's own word: a cluster that these members were
// authorized for and that gives a linearizable answer is formed.
func recordIfFormed(w *world, candidates []Member) *Decision {
	for _, m := range candidates {
		if m.Agent == nil || m.Agent.Volume.Authorization == nil {
			continue
		}
		if a := m.Agent.Volume.Authorization; w.HasQuorum(a.ClusterID) {
			return act(RecordFormed{a.ClusterID}, ReasonFormed, fmt.Sprintf("Cluster %s has a quorum.", a.ClusterID))
		}
	}
	return nil
}
