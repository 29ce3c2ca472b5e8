package observe

import (
	"cmp"
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// admission finds out whether the API server would refuse a member's next pod. It asks only while members may have to stop.
func (o *Observer) admission(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	seen := &s.Observation
	changes := slices.ContainsFunc(seen.Members, func(m state.Member) bool { return m.RestartChanges != "" || m.InPlaceChanges.Any() })
	r := seen.RestoreRequest
	restores := r != nil && !r.Survivor && (seen.Record.Restore == nil || seen.Record.Restore.UID != r.UID)
	replaced := slices.IndexFunc(seen.Members, func(m state.Member) bool {
		entry, listed := seen.Etcd.Members.ByPeerURL(m.PeerURL)
		return listed && entry.ID == s.Desired.Replace && m.Runs()
	})
	if o.DryRun == nil || len(s.Wanted) == 0 || !changes && !restores && replaced < 0 {
		return nil
	}
	set := s.nextSet()
	forecast, err := o.forecast(ctx, set, s)
	switch {
	case err != nil || !restores && replaced < 0:
		return err
	case !restores:
		return o.replacementAdmission(ctx, c, s, s.Claims[seen.Members[replaced].Name], &forecast)
	}
	if v := o.checker().CheckStatefulSet(ctx, set); v.Outcome == admission.Rejected {
		r.StatefulSetRejected = v.Why
	} else {
		noteVerdict(&seen.Template, v)
	}
	return o.restoreAdmission(ctx, c, s, &forecast)
}

// replacementAdmission adds what a replaced member needs: a new PVC, and a pod from the template as it is now.
// It may come back before the template follows the spec.
func (o *Observer) replacementAdmission(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result, old *corev1.PersistentVolumeClaim, forecast *admission.Forecast) error {
	if size := s.volumeSize; size != nil && old != nil {
		noteVerdict(&s.Observation.Template, forecast.CheckClaim(old, *size, cmp.Or(c.Spec.Storage.StorageClassName, old.Spec.StorageClassName)))
	}
	if s.Next == nil || s.set == nil {
		return nil
	}
	_, err := o.forecast(ctx, s.set, s)
	return err
}

func (o *Observer) checker() admission.Checker {
	return admission.Checker{Live: o.Live, DryRun: o.DryRun}
}

// forecast checks pods from the set's template, and notes what would refuse them.
func (o *Observer) forecast(ctx context.Context, set *appsv1.StatefulSet, s *Result) (admission.Forecast, error) {
	var old []*corev1.Pod
	for _, m := range s.Observation.Members {
		if pod := s.Pods[m.Name]; pod != nil {
			old = append(old, pod)
		}
	}
	forecast, err := o.checker().Check(ctx, set, old)
	if err != nil {
		return forecast, err
	}
	if o.exceedsNodes(ctx, forecast.Requests()) {
		forecast.Verdict = admission.Verdict{Outcome: admission.ExceedsNodes}
	}
	noteVerdict(&s.Observation.Template, forecast.Verdict)
	return forecast, nil
}

// noteVerdict keeps the first refusal and the first doubt.
func noteVerdict(t *state.Template, v admission.Verdict) {
	note := func(into **state.Problem, reason reason.Reason, more string) {
		*into = cmp.Or(*into, &state.Problem{Reason: reason, Message: v.Explain() + more, Transient: v.Outcome == admission.NoAnswer})
	}
	switch v.Outcome {
	case admission.ExceedsNodes:
		note(&t.PodRefused, reason.Unschedulable, " Quorate sees a new node within five minutes. If you use a node autoscaler, see docs/rollout.md#resources.")
	case admission.ExceedsQuota:
		note(&t.PodRefused, reason.QuotaExceeded, "")
	case admission.BreaksLimitRange, admission.ClaimBreaksLimitRange, admission.TooManyRules:
		note(&t.PodRefused, reason.PodRejected, "")
	case admission.Rejected:
		note(&t.PodInDoubt, reason.PodRejected, " A policy must also allow the operator's ServiceAccount to create this pod.")
	case admission.NoAnswer:
		note(&t.PodInDoubt, reason.CheckingAdmission, " Quorate tries again.")
	}
}

// nextSet is the StatefulSet as the spec asks for it.
func (s *Result) nextSet() *appsv1.StatefulSet {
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
