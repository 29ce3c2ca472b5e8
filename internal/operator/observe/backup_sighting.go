package observe

import (
	"context"
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/resource"
)

// BackupSighting is what the Job of an EtcdRestore has learned about the data of an EtcdBackup.
type BackupSighting struct {
	Backup *v1alpha1.EtcdBackup
	// Finding is InStore if the Job has read all the data, and otherwise MissingInStore or DamagedInStore.
	Finding reason.Reason
	// StartedAt is when the Job was created.
	StartedAt time.Time
}

// ObserveBackupSightings returns the finding of a restore's Job for each EtcdBackup that stands for the data it has tried to read.
func (o *Observer) ObserveBackupSightings(ctx context.Context, r *v1alpha1.EtcdRestore) (sightings []BackupSighting, _ error) {
	job, err := o.observeVerificationJob(ctx, r)
	if err != nil || job.live == nil {
		return nil, err
	}
	name, finding := readFinding(job.Job, r.Spec.DryRun)
	if name == "" {
		return nil, nil
	}

	backups := &v1alpha1.EtcdBackupList{}
	if err := o.CacheReader().List(ctx, backups, client.InNamespace(r.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list EtcdBackups: %w", err)
	}
	storeURL := backuppod.StoreURLOf(job.live) // A copy of the store has backups with the same names.
	for i := range backups.Items {
		if b := &backups.Items[i]; RecordedOutcome(b) == backupplan.OutcomeComplete && b.Status.StoreURL == storeURL && resource.BackupName(b) == name {
			sightings = append(sightings, BackupSighting{Backup: b.DeepCopy(), Finding: finding, StartedAt: job.live.CreationTimestamp.Time})
		}
	}
	return sightings, nil
}

// readFinding returns the backup whose state a Job has shown, or "". The success of a dry run shows nothing, because it reads only a sample.
func readFinding(job backupplan.Job, isDryRun bool) (backupformat.Name, reason.Reason) {
	switch {
	case job.FailedWith(reason.NoBackup):
		return job.LostBackup, reason.MissingInStore
	case job.FailedWith(reason.Damaged, reason.BrokenManifest):
		return job.LostBackup, reason.DamagedInStore
	case job.Result != nil && job.Result.Fetch.Manifest != nil && !isDryRun:
		return job.Result.Fetch.Manifest.Name, reason.InStore
	default:
		return "", ""
	}
}
