package main

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// restoreInPlace takes a backup, and measures the return to it.
func (s *sizeBench) restoreInPlace(ctx context.Context, r *sizeResult) error {
	if _, err := s.runDefaultBackup(ctx, s.newName()); err != nil {
		return err
	}
	return s.timeOutage(ctx, r, func() (*v1alpha1.BackupSelector, error) {
		return &v1alpha1.BackupSelector{BackupName: s.lastBackup}, nil
	})
}

// restoreToTime starts an archive, and measures the return to a moment after its first backup.
func (s *sizeBench) restoreToTime(ctx context.Context, r *sizeResult) error {
	schedule := &v1alpha1.EtcdBackupSchedule{Name: s.newName(), Namespace: namespace}
	schedule.Spec = v1alpha1.EtcdBackupScheduleSpec{
		ClusterName: s.cluster.name(), StoreName: storeName, Schedule: "0 0 1 1 *", Immediate: true, Archive: &v1alpha1.Archive{},
	}
	if err := s.b.Create(ctx, schedule); err != nil {
		return err
	}
	defer func() { _ = s.b.Delete(context.WithoutCancel(ctx), schedule) }()
	if err := waitUntil(ctx, "the archive has a backup", func() (bool, error) {
		err := s.b.Get(ctx, client.ObjectKeyFromObject(schedule), schedule)
		return meta.IsStatusConditionTrue(schedule.Status.Conditions, v1alpha1.ConditionArchiving), err
	}); err != nil {
		return err
	}
	return s.timeOutage(ctx, r, func() (*v1alpha1.BackupSelector, error) {
		const archiveTime = 15 * time.Second // three intervals of the archiver
		moment := time.Now().UTC().Format(time.RFC3339)
		err := sleep(ctx, archiveTime)
		if err == nil { // The new timeline would start a backup during the measurement.
			err = s.b.Delete(ctx, schedule)
		}
		return &v1alpha1.BackupSelector{StoreName: storeName, At: moment}, err
	})
}

// timeOutage restores the running cluster from what choose returns once the writer runs. WritableSeconds is the outage.
func (s *sizeBench) timeOutage(ctx context.Context, r *sizeResult, choose func() (*v1alpha1.BackupSelector, error)) error {
	w, err := s.b.startPacedWriter(withShortWaits(ctx), s.cluster.name(), sizePace)
	if err != nil {
		return err
	}
	defer w.remove(ctx)
	backup, err := choose()
	if err != nil {
		return err
	}
	s.monitor.takeFootprint(ctx) // that of the backup
	start, spec := time.Now(), v1alpha1.EtcdRestoreSpec{Source: v1alpha1.RestoreSourceBackup, Backup: backup, KeepOldFor: &v1alpha1.Duration{}}
	if err := s.cluster.completeRestore(ctx, spec); err != nil {
		return err
	}
	if err := r.finish(ctx, w, window{start, time.Now()}, false); err != nil {
		return err
	}
	r.WritableSeconds, r.GapSeconds, r.FailedWrites = r.GapSeconds, 0, 0
	return nil
}
