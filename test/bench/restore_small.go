package main

import (
	"context"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// measureSmallRestore measures for how long an in-place restore interrupts the writes to a nearly empty cluster with default settings.
func (b *bench) measureSmallRestore(ctx context.Context) (err error) {
	d := &backupBench{b: b, store: newPVC(memberPVCName(storeName, 0), storeSize)}
	if err := d.createStore(ctx); err != nil {
		return err
	}
	defer d.remove(context.WithoutCancel(ctx))
	if d.cluster, err = b.createCluster(ctx, "small", replicas); err != nil {
		return err
	}
	if _, err := d.completeBackup(ctx, "small", v1alpha1.BackupTemplate{}); err != nil {
		return err
	}
	var outages []float64
	for range b.options.rounds {
		outage, err := d.timeRestoreOutage(ctx)
		if err != nil {
			return err
		}
		outages = append(outages, outage.Seconds())
	}
	printNote("outages of small restores: %.2f s; load %s", outages, readFirstFields("/proc/loadavg", 1))
	printResult("restore.small.outage.seconds", median(outages), "seconds", atMost(6))
	return nil
}

// timeRestoreOutage restores the last backup in place, and returns the longest time between two acknowledged writes.
func (d *backupBench) timeRestoreOutage(ctx context.Context) (time.Duration, error) {
	w, err := d.b.startPacedWriter(ctx, d.cluster.name(), sizePace)
	if err != nil {
		return 0, err
	}
	defer w.remove(ctx)
	start := time.Now()
	if err := d.cluster.completeRestore(ctx, v1alpha1.EtcdRestoreSpec{
		Source: v1alpha1.RestoreSourceBackup, Backup: &v1alpha1.BackupSelector{BackupName: d.lastBackup}, KeepOldFor: &v1alpha1.Duration{},
	}); err != nil {
		return 0, err
	}
	if err := w.waitForWrites(ctx, 1); err != nil {
		return 0, err
	}
	restore := window{start, time.Now()}
	h, err := w.stop(ctx)
	return h.summarize(restore).gap, err
}
