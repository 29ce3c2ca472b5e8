package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// recreateOutdatedPods deletes pods of an older template where no voter can be hurt. The
// StatefulSet, being OnDelete, would keep a pod with a mistyped image for ever.
func recreateOutdatedPods(w *planner) *Decision {
	stale := list.Filter(w.Members, func(m state.Member) bool { return (m.Outdated || m.InPlaceChanges.Any()) && w.runsNoVoter(m) })
	if len(stale) == 0 {
		return nil
	}
	return act(action.RecreatePods{Members: state.MemberNames(stale)}, reason.RecreatingPods, fmt.Sprintf("Recreating the pods of %s, which have an outdated spec and run no voter.", list.Join(state.MemberNames(stale))))
}

// runsNoVoter reports whether no etcd that anybody could count on runs in the pod: it
// never ran, its agent refuses to start one, it crashes or, while no cluster was
// ever formed, nothing was authorized yet. A volume that ends with its pod is no
// reason to hurry.
func (w *planner) runsNoVoter(m state.Member) bool {
	switch {
	case m.Pod == state.PodPending:
		return true
	case m.Pod != state.PodRunning:
		return false
	case w.WasFormed():
		return (m.RefusesToStart() || m.IsCrashLooping() || m.SeemsEmptied()) && m.Claim != nil && !m.Claim.Deleting
	case m.Agent == nil:
		return w.Record.Bootstrap == nil || m.IsCrashLooping()
	default:
		return m.RefusesToStart() || w.Record.Bootstrap == nil && m.Agent.Volume.Authorization == nil
	}
}
