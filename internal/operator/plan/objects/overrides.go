package objects

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// An object is overridden if admission or another controller keeps Quorate's write from taking effect. The write is
// then skipped for a minute. Repairs continue, and planned changes wait (decision 0042).

// describeOverrides returns the causes, worded to follow "because". It returns "" if no object is
// overridden.
func describeOverrides(c *state.Cluster) string {
	overridden := list.Filter(c.Objects, func(o state.Object) bool { return c.Override(o).Failed() })
	if len(overridden) == 0 {
		return ""
	}
	return strings.Join(slices.Compact(list.Map(overridden, func(o state.Object) string { return c.Override(o).Message })), "; ")
}

// ReportOverrides reports the overridden objects, or returns nil if there are none.
func ReportOverrides(c *state.Cluster) *decision.Decision {
	switch causes := describeOverrides(c); {
	case causes == "":
		return nil
	case c.HoldsPlannedChanges():
		return decision.Blocked(reason.Overridden, "Restarts and scaling are on hold, because "+causes, advice.ExemptObject)
	default:
		return decision.Blocked(reason.Overridden, "Not all objects are up to date, because "+causes, advice.ExemptObject)
	}
}

// checkPodsCanStart blocks while an override keeps new pods from existing, or from finding their peers or their data.
func checkPodsCanStart(c *state.Cluster) *decision.Decision {
	for _, o := range c.Objects {
		neededByPods := o.Kind == state.KindStatefulSet || o.Kind == state.KindService && !o.ClientsOnly
		if c.Override(o).Failed() && (o.HidesData || neededByPods && o.State == state.ObjectMissing) {
			return decision.Blocked(reason.Overridden, "No member can be started or replaced, because "+describeOverrides(c), advice.ExemptObject)
		}
	}
	return nil
}

// WithOverrides makes a decision name the overridden objects, whichever rule took it. A rule that must scale an
// overridden StatefulSet is blocked, because later rules rely on its result.
func WithOverrides(c *state.Cluster, d decision.Decision) decision.Decision {
	report := ReportOverrides(c)
	if report == nil || d.Reason == reason.Overridden || d.Reason == reason.Paused {
		return d
	}
	report.Rule, report.Phase = d.Rule, d.Phase
	switch _, scales := d.Action.(action.ScaleStatefulSet); {
	case scales && c.IsOverridden(state.KindStatefulSet):
		return *report
	case d.Outcome == decision.OutcomeAct:
	case d.Outcome == decision.OutcomeWait && d.Phase == "" && c.HasQuorum(): // The override may be why the wait does not end.
		d.Outcome, d.Reason, d.Message = decision.OutcomeBlocked, report.Reason, report.Message.Join(d.Message)
	default:
		d.Join(report.Message.AsNote())
	}
	return d
}

// ReadmitObjects applies the objects that admission has changed again while a member fails. The change may be the
// cause, and Kubernetes does not update an object when a policy is corrected or removed.
func ReadmitObjects(c *state.Cluster) *decision.Decision {
	names := state.ObjectNames(list.Filter(c.Objects, func(o state.Object) bool { return o.MayReadmit && !c.Override(o).Failed() }))
	fails := func(m state.Member) bool {
		return m.HasLastingProblem() || m.Pod == state.PodRunning && !m.PodIsNew && !m.IsHealthy() || m.HasOverriddenVersion(c.NextVersion())
	}
	if len(names) == 0 || !slices.ContainsFunc(c.Members, fails) && len(c.Certificates.ExternalProblems) == 0 {
		return nil
	}
	return decision.Act(action.Apply{Objects: names, Optional: true, Readmit: true}, reason.UpdatingObjects,
		fmt.Sprintf("Applying %s again, to check whether an admission policy still changes it.", list.Join(names)))
}

// ReportOverriddenImage reports a member that does not run spec.version, for example because a policy pins an old digest.
func ReportOverriddenImage(c *state.Cluster) *decision.Decision {
	m, found := list.First(c.Members, func(m state.Member) bool { return m.HasOverriddenVersion(c.NextVersion()) })
	if !found {
		return nil
	}
	return decision.Blocked(reason.Overridden,
		fmt.Sprintf("%s does not run etcd %s, because an admission policy changed its image to %s", m.Name, c.NextVersion(), m.RewrittenImage),
		advice.CheckMemberImage)
}
