package observe

import (
	"context"
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// BackupSighting is what the Job of an EtcdRestore has learned about the data of the EtcdBackup that it names.
type BackupSighting struct {
	Backup *v1alpha1.EtcdBackup
	// InStore is true if the Job has read the data, and false if the store has answered that it lacks it.
	InStore bool
	// StartedAt is when the Job was created.
	StartedAt time.Time
}

// ObserveBackupSighting returns nil unless the restore names an EtcdBackup, and its Job has shown whether the data exists.
func (o *Observer) ObserveBackupSighting(ctx context.Context, r *v1alpha1.EtcdRestore) (*BackupSighting, error) {
	if r.Spec.Backup == nil || r.Spec.Backup.BackupName == "" {
		return nil, nil
	}

	job, err := o.observeVerificationJob(ctx, r)
	wasRead := job.State == state.JobSucceeded && !r.Spec.DryRun // A dry run does not read the data.
	if err != nil || job.live == nil || !wasRead && !job.FailedWith(reason.NoBackup) {
		return nil, err
	}

	backup := &v1alpha1.EtcdBackup{}
	if found, err := GetIfExists(ctx, o.Cached, v1alpha1.KindEtcdBackup, r.Namespace, r.Spec.Backup.BackupName, backup); !found {
		return nil, err
	}
	return &BackupSighting{Backup: backup, InStore: wasRead, StartedAt: job.live.CreationTimestamp.Time}, nil
}
