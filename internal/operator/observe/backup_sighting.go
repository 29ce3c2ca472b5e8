package observe

import (
	"context"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/resource"
)

// BackupSighting is what the Job of an EtcdRestore or of a bootstrap has learned about the data of an EtcdBackup.
type BackupSighting struct {
	Backup *v1alpha1.EtcdBackup
	// Finding is InStore if the Job has read all the data, and otherwise MissingInStore or DamagedInStore.
	Finding reason.Reason
	// StartedAt is when the Job was created.
	StartedAt time.Time
}

// ObserveRestoreSightings returns the finding of a restore's Job for each EtcdBackup that stands for the data it has tried to read.
func (o *Observer) ObserveRestoreSightings(ctx context.Context, r *v1alpha1.EtcdRestore) ([]BackupSighting, error) {
	job, err := o.observeVerificationJob(ctx, r)
	if err != nil {
		return nil, err
	}
	return o.listSightings(ctx, job.live, job.Job, r.Spec.DryRun)
}

// observeBootstrapSightings is ObserveRestoreSightings for a new cluster that starts from a backup. A drill reports its failure itself.
func (o *Observer) observeBootstrapSightings(ctx context.Context, c *v1alpha1.EtcdCluster) ([]BackupSighting, error) {
	if resource.DrillScheduleName(c) != "" {
		return nil, nil
	}

	live, job, err := o.ObserveJob(ctx, c, resource.SendJobName(c))
	if err != nil {
		return nil, err
	}
	return o.listSightings(ctx, live, job, false)
}

func (o *Observer) listSightings(ctx context.Context, live *batchv1.Job, job backupplan.Job, isDryRun bool) (sightings []BackupSighting, _ error) {
	name, finding := readFinding(job, isDryRun)
	if live == nil || name == "" {
		return nil, nil
	}

	backups := &v1alpha1.EtcdBackupList{}
	if err := o.CacheReader().List(ctx, backups, client.InNamespace(live.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list EtcdBackups: %w", err)
	}
	storeURL := backuppod.StoreURLOf(live) // A copy of the store has backups with the same names.
	for i := range backups.Items {
		if b := &backups.Items[i]; RecordedOutcome(b) == backupplan.OutcomeComplete && b.Status.StoreURL == storeURL && resource.BackupName(b) == name {
			sightings = append(sightings, BackupSighting{Backup: b.DeepCopy(), Finding: finding, StartedAt: live.CreationTimestamp.Time})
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
