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

// observeRestoreAdmission checks the requests that a restore sends after it has stopped the members: it annotates the
// old PVCs, creates additional PVCs, and runs a Job next to the new pods. Rejections are stored in
// res.Observation.RestoreRequest, and a lack of room that only makes the restore slower in res.RestoreFrom.
func (o *Observer) observeRestoreAdmission(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result, forecast *admission.Forecast) error {
	r := res.Observation.RestoreRequest
	verified, kept := r.Verification.State == state.JobSucceeded, r.Verification.FileKept
	size := c.Spec.Storage.Size
	class, err := o.predictStorageClass(ctx, c)
	if err != nil {
		return err
	}
	r.QuotaShortage = forecast.CheckRestorePVCQuotas(res.Desired.Replicas, size, class, verified && !kept)
	r.PVCRejection = forecast.CheckPVCLimitRanges(size)
	for _, m := range res.Observation.Members {
		if pvc := res.PVCs[m.Name]; pvc != nil {
			r.PVCRejection = cmp.Or(r.PVCRejection, forecast.CheckPVCLimitRanges(*pvc.Spec.Resources.Requests.Storage()))
		}
	}
	if from := res.RestoreFrom; from != nil && !verified {
		job := resource.VerificationJob(res.Restore, *from, resource.JobInputs{Defaults: resource.JobDefaults(c)})
		from.NoRoomForSender = forecast.CheckRestorePodQuotas(res.Desired.Replicas, &job.Spec.Template.Spec) != ""
	}
	// Until the backup is verified, the verification pod counts against the quota too. One that keeps its file stays, instead of a new one.
	if kept {
		r.QuotaShortage = cmp.Or(r.QuotaShortage, forecast.CheckRestorePodQuotas(res.Desired.Replicas, nil))
	} else if res.RestoreFrom != nil && (verified || res.Restore.Spec.DryRun && !r.SelectedByJob) {
		job := resource.SendJob(c, res.Restore, *res.RestoreFrom, nil, resource.JobInputs{Defaults: resource.JobDefaults(c)})
		r.QuotaShortage = cmp.Or(r.QuotaShortage, forecast.CheckRestorePodQuotas(res.Desired.Replicas, &job.Spec.Template.Spec))
	}
	return nil
}

// predictStorageClass returns the StorageClass that new PVCs will have. If the spec names none, the class of the
// cluster's newest PVC is assumed to be the default. Without a PVC the result is nil.
func (o *Observer) predictStorageClass(ctx context.Context, c *v1alpha1.EtcdCluster) (*string, error) {
	if class := c.Spec.Storage.StorageClassName; class != nil {
		return class, nil
	}
	pvcs := &corev1.PersistentVolumeClaimList{}
	if err := o.Cached.List(ctx, pvcs, client.InNamespace(c.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: c.Name}); err != nil {
		return nil, fmt.Errorf("list PVCs: %w", err)
	}
	if len(pvcs.Items) == 0 {
		return nil, nil
	}
	return slices.MaxFunc(pvcs.Items, func(a, b corev1.PersistentVolumeClaim) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	}).Spec.StorageClassName, nil
}
