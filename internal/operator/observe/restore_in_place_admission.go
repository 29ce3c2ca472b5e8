package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// restoreAdmission checks what a restore needs once the members have stopped: it annotates their PVCs, creates new
// ones beside them, and runs a Job beside the new pods.
func (o *Observer) restoreAdmission(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result, forecast *admission.Forecast) error {
	r := s.Observation.RestoreRequest
	verified := r.Verification.State == state.JobSucceeded
	if size := c.Spec.Storage.Size; size != nil {
		class, err := o.classOfNewClaims(ctx, c)
		if err != nil {
			return err
		}
		r.Shortage, r.ClaimRefused = forecast.VolumesLack(s.Desired.Replicas, *size, class, verified), forecast.ClaimRefused(*size)
	}
	for _, m := range s.Observation.Members {
		if claim := s.Claims[m.Name]; claim != nil {
			r.ClaimRefused = cmp.Or(r.ClaimRefused, forecast.ClaimRefused(*claim.Spec.Resources.Requests.Storage()))
		}
	}
	// Until the backup is verified, the pod that does so uses the quota too.
	if s.From != nil && (verified || s.Restore.Spec.DryRun) {
		job := resource.SendJob(c, s.Restore, *s.From, nil, resource.BackupImages{})
		r.Shortage = cmp.Or(r.Shortage, forecast.PodsLack(s.Desired.Replicas, job.Spec.Template.Spec))
	}
	return nil
}

// classOfNewClaims is the StorageClass that the spec names. Where it names none, the default is taken to be
// what the cluster's newest claim has; nil where there is no claim.
func (o *Observer) classOfNewClaims(ctx context.Context, c *v1alpha1.EtcdCluster) (*string, error) {
	if class := c.Spec.Storage.StorageClassName; class != nil {
		return class, nil
	}
	claims := &corev1.PersistentVolumeClaimList{}
	if err := o.Cached.List(ctx, claims, client.InNamespace(c.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: c.Name}); err != nil {
		return nil, fmt.Errorf("list PVCs: %w", err)
	}
	if len(claims.Items) == 0 {
		return nil, nil
	}
	return slices.MaxFunc(claims.Items, func(a, b corev1.PersistentVolumeClaim) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	}).Spec.StorageClassName, nil
}
