package plan

import "fmt"

// outdatedPods deletes pods of an older template where no voter can be hurt. The
// StatefulSet, being OnDelete, would keep a pod with a mistyped image for ever.
func outdatedPods(w *world) *Decision {
	stale := keep(w.Members, func(m Member) bool { return (m.Outdated || m.Adjust != "") && w.runsNoVoter(m) })
	if len(stale) == 0 {
		return nil
	}
	return act(RecreatePods{memberNames(stale)}, ReasonRecreating, fmt.Sprintf("Recreating the pods of %s, which have an outdated spec and run no voter.", join(memberNames(stale))))
}

// runsNoVoter reports whether no etcd that anybody could count on runs in the pod: it
// never ran, its agent refuses to start one, it crashes or, while no cluster was
// ever formed, nothing was authorized yet. A volume that ends with its pod is no
// reason to hurry.
func (w *world) runsNoVoter(m Member) bool {
	switch {
	case m.Pod == PodPending:
		return true
	case m.Pod != PodRunning:
		return false
	case w.WasFormed():
		return (m.refuses() || m.crashes() || m.seemsEmptied()) && m.Claim != nil && !m.Claim.Deleting
	case m.Agent == nil:
		return w.Record.Bootstrap == nil || m.crashes()
	default:
		return m.refuses() || w.Record.Bootstrap == nil && m.Agent.Volume.Authorization == nil
	}
}
