package observe

import (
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
	if o.DryRun == nil || len(s.Wanted) == 0 || !changes && !restores {
		return nil
	}
	var old []*corev1.Pod
	for _, m := range seen.Members {
		if pod := s.Pods[m.Name]; pod != nil {
			old = append(old, pod)
		}
	}
	for restores && len(old) < s.Desired.Replicas { // a restore starts all members of the spec
		old = append(old, nil)
	}
	verdict, err := admission.Checker{Live: o.Live, DryRun: o.DryRun}.Check(ctx, s.nextSet(), old)
	switch verdict.Outcome {
	case admission.ExceedsQuota:
		seen.Template.ExceedsQuota = verdict.Why
	case admission.BreaksLimitRange:
		seen.Template.BreaksLimitRange = verdict.Why
	case admission.Rejected:
		seen.Template.Rejected = verdict.Why
	case admission.NoAnswer:
		seen.Template.NoAnswer = verdict.Why
	}
	return err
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
