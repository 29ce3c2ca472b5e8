package observe

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/series"
	"github.com/quorate/quorate/internal/resource"
)

// withStoreClaim makes a recent backup a missing one if its PVC is deleted. Finished Jobs keep such a
// PVC for up to a day, and its data can be saved only until then. What cannot be read changes nothing.
func (o *Observer) withStoreClaim(ctx context.Context, h series.Health, backups []v1alpha1.EtcdBackup) series.Health {
	if h.State != series.HealthRecent {
		return h
	}
	for i := range backups {
		b := &backups[i]
		name := resource.StoreClaim(b.Spec.Store)
		if b.Name != h.Last || name == "" {
			continue
		}
		claim := &corev1.PersistentVolumeClaim{}
		switch err := o.Live.Get(ctx, client.ObjectKey{Namespace: b.Namespace, Name: name}, claim); {
		case apierrors.IsNotFound(err):
			h.State, h.Message = series.HealthMissing, fmt.Sprintf("PVC %q with the last verified backup, EtcdBackup %q, does not exist any more. Create it again, and make another backup.", name, b.Name)
		case err == nil && claim.DeletionTimestamp != nil:
			h.State, h.Message = series.HealthMissing, fmt.Sprintf(`PVC %q with the last verified backup, EtcdBackup %q, is being deleted. To keep its data, run now: kubectl patch pv %s -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`, name, b.Name, claim.Spec.VolumeName)
		}
	}
	return h
}
