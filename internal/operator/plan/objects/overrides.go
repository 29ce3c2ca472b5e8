package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// An object is overridden if admission or another controller keeps Quorate's write from taking effect. The write is
// then skipped for a minute. Repairs continue, and planned changes wait (decision 0057).

const overrideAdvice = "Exempt the object from that policy or controller. Quorate tries again every minute."

// holdsPlannedChanges reports whether an object is overridden that makes restarts and scaling safe.
func (p *planner) holdsPlannedChanges() bool {
	return p.IsOverridden(state.KindStatefulSet, state.KindBudget, state.KindService)
}

// attainableSize returns spec.replicas, or the current size while a scale-out is on hold. An even number of voters is
// rounded up, because a member is then missing.
func (p *planner) attainableSize() int {
	if !p.holdsPlannedChanges() {
		return p.Replicas
	}
	return min(p.Replicas, max(p.StatefulSetReplicas, len(p.Voters())|1))
}

// describeOverrides returns the causes and the next step, worded to follow "because". It returns "" if no object is
// overridden.
func (p *planner) describeOverrides() string {
	overridden := list.Filter(p.Objects, func(o state.Object) bool { return p.Override(o).Failed() })
	if len(overridden) == 0 {
		return ""
	}
	return strings.Join(slices.Compact(list.Map(overridden, func(o state.Object) string { return p.Override(o).Message })), "; ") + ". " + overrideAdvice
}

// reportOverrides reports the overridden objects, or returns nil if there are none.
func reportOverrides(p *planner) *Decision {
	switch causes := p.describeOverrides(); {
	case causes == "":
		return nil
	case p.holdsPlannedChanges():
		return blocked(reason.Overridden, "Restarts and scaling are on hold, because "+causes)
	default:
		return blocked(reason.Overridden, "Not all objects are up to date, because "+causes)
	}
}

// checkPodsCanStart blocks while an override keeps new pods from existing, or from finding their peers or their data.
func (p *planner) checkPodsCanStart() *Decision {
	for _, o := range p.Objects {
		neededByPods := o.Kind == state.KindStatefulSet || o.Kind == state.KindService && !o.ClientsOnly
		if p.Override(o).Failed() && (o.HidesData || neededByPods && o.State == state.ObjectMissing) {
			return blocked(reason.Overridden, "No member can be started or replaced, because "+p.describeOverrides())
		}
	}
	return nil
}

// withOverrides makes a decision name the overridden objects, whichever rule took it. A rule that must scale an
// overridden StatefulSet is blocked, because later rules rely on its result.
func (p *planner) withOverrides(d Decision) Decision {
	report := reportOverrides(p)
	if report == nil || d.Reason == reason.Overridden || d.Reason == reason.Paused {
		return d
	}
	report.Rule, report.Phase = d.Rule, d.Phase
	switch _, scales := d.Action.(action.ScaleStatefulSet); {
	case scales && p.IsOverridden(state.KindStatefulSet):
		return *report
	case d.Outcome == OutcomeAct:
	case d.Outcome == OutcomeWait && d.Phase == "" && p.HasQuorum(): // The override may be why the wait does not end.
		d.Outcome, d.Reason, d.Message = OutcomeBlocked, report.Reason, report.Message+" "+d.Message
	default:
		d.Message += " " + report.Message
	}
	return d
}

// readmitObjects applies the objects that admission has changed again while a member fails. The change may be the
// cause, and Kubernetes does not update an object when a policy is corrected or removed.
func readmitObjects(p *planner) *Decision {
	names := objectNames(list.Filter(p.Objects, func(o state.Object) bool { return o.MayReadmit && !p.Override(o).Failed() }))
	fails := func(m state.Member) bool {
		return m.HasLastingProblem() || m.Pod == state.PodRunning && !m.PodIsNew && !m.IsHealthy() || m.HasOverriddenVersion(p.NextVersion())
	}
	if len(names) == 0 || !slices.ContainsFunc(p.Members, fails) && len(p.Certificates.ExternalProblems) == 0 {
		return nil
	}
	return act(action.Apply{Objects: names, Optional: true, Readmit: true}, reason.UpdatingObjects,
		fmt.Sprintf("Applying %s again, to check whether an admission policy still changes it.", list.Join(names)))
}

// reportOverriddenImage reports a member that does not run spec.version, for example because a policy pins an old digest.
func reportOverriddenImage(p *planner) *Decision {
	m, found := list.First(p.Members, func(m state.Member) bool { return m.HasOverriddenVersion(p.NextVersion()) })
	if !found {
		return nil
	}
	return blocked(reason.Overridden, fmt.Sprintf(
		"%s does not run etcd %s, because an admission policy changed its image to %s. Correct the policy, wait a minute, and run `kubectl quorate restart %s`.",
		m.Name, p.NextVersion(), m.RewrittenImage, m.ClusterName()))
}
