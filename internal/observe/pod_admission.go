package observe

import (
	"cmp"
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/admission"
	"github.com/quorate/quorate/internal/plan"
)

// admission finds out whether the API server would refuse a member's next pod. It asks only while members may have to stop.
func (o *Observer) admission(ctx context.Context, c *v1alpha1.EtcdCluster, s *Sight) error {
	seen := &s.Observation
	changes := slices.ContainsFunc(seen.Members, func(m plan.Member) bool { return m.Stale != "" || m.Adjust != "" })
	r := seen.Request
	restores := r != nil && !r.Survivor && (seen.Record.Restore == nil || seen.Record.Restore.UID != r.UID)
	replaces := slices.ContainsFunc(seen.Members, func(m plan.Member) bool {
		entry, listed := seen.Etcd.Members.ByPeerURL(m.PeerURL)
		return listed && entry.ID == s.Desired.Replace && m.Runs()
	})
	if o.DryRun == nil || len(s.Wanted) == 0 || !changes && !restores && !replaces {
		return nil
	}
	var old []*corev1.Pod
	for _, m := range seen.Members {
		if pod := s.Pods[m.Name]; pod != nil {
			old = append(old, pod)
		}
	}
	checker, set := admission.Checker{Live: o.Live, DryRun: o.DryRun}, s.nextSet()
	forecast, err := checker.Check(ctx, set, old)
	if err != nil {
		return err
	}
	if o.exceedsNodes(ctx, forecast.Requests()) {
		forecast.Verdict = admission.Verdict{Outcome: admission.ExceedsNodes}
	}
	noteVerdict(&seen.Template, forecast.Verdict)
	if !restores {
		return nil
	}
	if v := checker.CheckStatefulSet(ctx, set); v.Outcome == admission.Rejected {
		r.StatefulSetRejected = v.Why
	} else {
		noteVerdict(&seen.Template, v)
	}
	return o.restoreAdmission(ctx, c, s, &forecast)
}

// noteVerdict keeps the first refusal and the first doubt.
func noteVerdict(t *plan.Template, v admission.Verdict) {
	note := func(into **plan.Trouble, reason plan.Reason, more string) {
		*into = cmp.Or(*into, &plan.Trouble{Reason: reason, Message: v.Explain() + more, Passing: v.Outcome == admission.NoAnswer})
	}
	switch v.Outcome {
	case admission.ExceedsNodes:
		note(&t.PodRefused, plan.ReasonUnschedulable, " Quorate sees them within five minutes. If an autoscaler adds them, see docs/rollout.md#resources.")
	case admission.ExceedsQuota:
		note(&t.PodRefused, plan.ReasonQuotaExceeded, "")
	case admission.BreaksLimitRange:
		note(&t.PodRefused, plan.ReasonPodRejected, "")
	case admission.Rejected:
		note(&t.PodInDoubt, plan.ReasonPodRejected, " A policy must also allow the operator's ServiceAccount to create this pod.")
	case admission.LimitRangesTooLarge:
		note(&t.PodInDoubt, plan.ReasonPodRejected, "")
	case admission.NoAnswer:
		note(&t.PodInDoubt, plan.ReasonCheckingAdmission, " Quorate tries again.")
	}
}

// nextSet is the StatefulSet as the spec asks for it.
func (s *Sight) nextSet() *appsv1.StatefulSet {
	next := s.Next
	for _, want := range s.Wanted {
		if set, ok := want.(*appsv1.StatefulSet); ok && next == nil {
			next = set
		}
	}
	next = next.DeepCopy()
	if s.set != nil {
		next.UID = s.set.UID
	}
	return next
}
