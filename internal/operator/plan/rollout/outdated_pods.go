package rollout

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RecreateOutdatedPods deletes outdated pods in which no voter runs. The StatefulSet uses the OnDelete strategy, so it
// would otherwise keep a pod with a mistyped image forever.
func RecreateOutdatedPods(c *state.Cluster) *decision.Decision {
	templateFollowsSpec := !c.IsOverridden(state.KindStatefulSet) // Otherwise a new pod would lack the same changes.
	outdated := list.Filter(c.Members, func(m state.Member) bool {
		return (m.PodOutdated || m.InPlaceChanges.Any() && templateFollowsSpec) && canRecreatePod(c, m)
	})
	if len(outdated) == 0 {
		return nil
	}
	return decision.Act(action.RecreatePods{Members: state.MemberNames(outdated)}, reason.RecreatingPods,
		fmt.Sprintf("Recreating the pods of %s, which have an outdated spec and run no voter.", list.Join(state.MemberNames(outdated))))
}

// canRecreatePod reports whether the cluster cannot depend on an etcd in this pod: the pod never ran, its agent
// refuses to start etcd, it is crash-looping, or the cluster has never formed and no volume is authorized yet. In a
// formed cluster, a running pod is kept if its volume would be lost with it.
func canRecreatePod(c *state.Cluster, m state.Member) bool {
	switch {
	case m.Pod == state.PodPending:
		return true
	case m.Pod != state.PodRunning:
		return false
	case c.WasFormed():
		return (m.RefusesToStart() || m.IsCrashLooping() || m.SeemsEmptied()) && m.PVC != nil && !m.PVC.Deleting
	case m.Agent == nil:
		return c.Record.Bootstrap == nil || m.IsCrashLooping()
	default:
		return m.RefusesToStart() || c.Record.Bootstrap == nil && m.Agent.Volume.Authorization == nil
	}
}
