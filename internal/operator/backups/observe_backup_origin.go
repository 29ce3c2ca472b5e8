package backups

import (
	"context"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// clusterRestoreDelay is how long an inherited backup waits for its EtcdCluster. Velero restores EtcdBackups first.
const clusterRestoreDelay = 30 * time.Second

// observeBackupOrigin records in res whether a backup is inherited, or belongs to a scheduled run.
func (o Observer) observeBackupOrigin(ctx context.Context, b *v1alpha1.EtcdBackup, res *BackupResult) error {
	obs := &res.Observation
	if ref, ok := resource.InheritedBackup(b); ok {
		_, job, err := o.ObserveJob(ctx, b, resource.FindJobName(b.Name))
		obs.Inherited = &backupplan.Inherited{
			Reference: ref, FindJob: job, Adopted: scope.IsAdopted(b),
			AwaitsCluster: res.UID == "" && o.Now().Sub(b.CreationTimestamp.Time) < clusterRestoreDelay,
		}
		if err == nil && obs.Outcome == "" && job.State == state.JobAbsent {
			obs.Inherited.Batch, err = o.observeBatch(ctx, b, res)
		}
		return err
	}
	name, s := b.Labels[v1alpha1.LabelSchedule], &v1alpha1.EtcdBackupSchedule{}
	slot, ok := timetable.SlotOf(name, b.Name)
	if !ok {
		return nil
	}
	_, err := observe.GetIfExists(ctx, o.Cached, v1alpha1.KindEtcdBackupSchedule, b.Namespace, name, s)
	obs.Schedule, obs.TooLate = name, o.Now().Sub(slot) > timetable.MaxStartDelay+scope.DurationOrDefault(s.Spec.Jitter, 0)
	return err
}
