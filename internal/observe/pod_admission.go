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
	"github.com/quorate/quorate/internal/resource"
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
	checker, set := admission.Checker{Live: o.Live, DryRun: o.DryRun}, s.nextSet()
	forecast, err := checker.Check(ctx, set, old)
	if err != nil {
		return err
	}
	noteVerdict(&seen.Template, forecast.Verdict)
	seen.Template.ExceedsNodes = o.exceedsNodes(ctx, forecast.Requests())
	if restores {
		s.restoreAdmission(c, &forecast, checker.CheckStatefulSet(ctx, set))
	}
	return nil
}

func noteVerdict(t *plan.Template, v admission.Verdict) {
	switch v.Outcome {
	case admission.ExceedsQuota:
		t.ExceedsQuota = v.Why
	case admission.BreaksLimitRange:
		t.BreaksLimitRange = v.Why
	case admission.Rejected:
		t.Rejected = v.Why
	case admission.NoAnswer:
		t.NoAnswer = v.Why
	}
}

// restoreAdmission adds what a restore needs once the members have stopped: it annotates their PVCs, creates the
// StatefulSet again for new ones, and runs a Job beside the new pods.
func (s *Sight) restoreAdmission(c *v1alpha1.EtcdCluster, forecast *admission.Forecast, set admission.Verdict) {
	r := s.Observation.Request
	if set.Outcome == admission.Rejected {
		r.StatefulSetRejected = set.Why
	} else {
		noteVerdict(&s.Observation.Template, set)
	}
	if size := c.Spec.Storage.Size; size != nil {
		r.ClaimRefused = forecast.ClaimRefused(*size)
	}
	for _, m := range s.Observation.Members {
		if claim := s.Claims[m.Name]; claim != nil {
			r.ClaimRefused = cmp.Or(r.ClaimRefused, forecast.ClaimRefused(*claim.Spec.Resources.Requests.Storage()))
		}
	}
	// Until the backup is verified, the pod that does so uses the quota too.
	if s.From != nil && (r.Verification.State == plan.JobSucceeded || s.Restore.Spec.DryRun) {
		job := resource.SendJob(c, s.Restore, *s.From, nil, resource.BackupImages{})
		r.Shortage = cmp.Or(r.Shortage, forecast.RestoreLacks(s.Desired.Replicas, job.Spec.Template.Spec))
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
