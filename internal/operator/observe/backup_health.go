package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
	"github.com/quorate/quorate/internal/operator/resource"
)

// backupHealth says how healthy the backups of a cluster are. Nothing is destroyed by
// that word: it comes from the cache even where the rest is confirmed.
func (o *Observer) backupHealth(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	all := &v1alpha1.EtcdBackupList{}
	if err := o.comparing().List(ctx, all, client.InNamespace(c.Namespace)); err != nil {
		return fmt.Errorf("list EtcdBackups: %w", err)
	}
	schedules := &v1alpha1.EtcdBackupScheduleList{}
	if err := o.comparing().List(ctx, schedules, client.InNamespace(c.Namespace)); err != nil {
		return fmt.Errorf("list EtcdBackupSchedules: %w", err)
	}
	var own []series.Backup
	for i := range all.Items {
		if b := &all.Items[i]; b.Spec.ClusterName == c.Name && protects(b, c) {
			own = append(own, oneOf(b, o.Now()))
		}
	}
	var sources []series.Source
	for i := range schedules.Items {
		if one := &schedules.Items[i]; one.Spec.ClusterName == c.Name && one.DeletionTimestamp == nil {
			sources = append(sources, source(one, c))
		}
	}
	slices.SortFunc(sources, func(a, b series.Source) int { return strings.Compare(a.Name, b.Name) })
	of := series.Cluster{
		Formed: c.Status.ClusterID != "", Hibernated: c.Spec.Hibernated,
		Restored: c.Status.Restore != nil,
	}
	s.Backups = o.withStoreClaim(ctx, series.HealthOf(own, sources, of, o.Now()), all.Items)
	return nil
}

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
