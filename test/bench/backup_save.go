package main

import (
	"context"
	"fmt"
	"time"
)

// measurePeakMemory compares the backup Job's peak memory before and after it fills the database.
func (d *backupBench) measurePeakMemory(ctx context.Context) error {
	emptyBackup, err := d.runBackup(ctx, "empty", unlimitedRate)
	if err != nil {
		return err
	}
	start, sizeMiB := time.Now(), d.b.options.databaseMiB
	if _, err := d.cluster.runCommand(ctx, "fill", sizeMiB); err != nil {
		return fmt.Errorf("fill the database: %w", err)
	}
	printNote("%d MiB were written in %.0f s", sizeMiB, time.Since(start).Seconds())
	// etcd keeps writing to the disk for a while.
	if err := sleep(ctx, 5*time.Second); err != nil {
		return err
	}
	fullBackup, err := d.runBackup(ctx, "first", unlimitedRate)
	if err != nil {
		return err
	}
	if fullBackup.Plain.Size < int64(sizeMiB)*mebibyte {
		return fmt.Errorf("the database has only %d MiB", fullBackup.Plain.Size/mebibyte)
	}
	printNote("the Job held at most %.1f MiB for a database of %.1f MiB, and %.1f MiB for one of %.1f MiB",
		toMiB(fullBackup.peakBytes), toMiB(fullBackup.Plain.Size), toMiB(emptyBackup.peakBytes), toMiB(emptyBackup.Plain.Size))
	printResult("backup.peak.mib", toMiB(fullBackup.peakBytes-emptyBackup.peakBytes), "MiB", atMost(64))
	return nil
}

func toMiB(bytes int64) float64 { return float64(bytes) / mebibyte }

// measureSaveRate alternates between an EtcdBackup and etcdctl, which save the same member to the same volume. It
// compares the time from the request until the file is complete and synced. An EtcdBackup also hashes the keys first
// and reads the backup back afterwards, which is reported separately.
func (d *backupBench) measureSaveRate(ctx context.Context) error {
	if err := d.preallocateStore(ctx); err != nil {
		return fmt.Errorf("write to all of the store's volume: %w", err)
	}
	var backupRates, etcdctlRates, overallRates, ratios []float64
	for round := range d.b.options.rounds {
		var backup backupResult
		var etcdctl toolTiming
		steps := []func() error{
			func() (err error) {
				backup, err = d.runBackup(ctx, fmt.Sprint("turn-", round), unlimitedRate)
				return err
			},
			func() (err error) {
				etcdctl, err = d.b.runToolPod(ctx, d.newEtcdctlSavePod("etcdctl", d.store.Name, toolDataDir+"/etcdctl.db"))
				return err
			},
		}
		if round%2 == 1 {
			steps[0], steps[1] = steps[1], steps[0]
		}
		for _, step := range steps {
			if err := d.clearStore(ctx); err != nil {
				return err
			}
			if err := step(); err != nil {
				return err
			}
		}
		printNote("save %.1f MiB, turn %d: an EtcdBackup %.2f s, and %.2f s to read it back, of %.2f s; etcdctl snapshot save %.2f s; load %s",
			toMiB(backup.Plain.Size), round,
			backup.SaveDuration().Seconds(), backup.ReadBackDuration().Seconds(), backup.Duration().Seconds(), etcdctl.duration().Seconds(),
			readFirstFields("/proc/loadavg", 1))
		backupRates, etcdctlRates = append(backupRates, backup.saveRate()), append(etcdctlRates, etcdctl.rate())
		overallRates = append(overallRates, backup.overallRate())
		ratios = append(ratios, backup.saveRate()/etcdctl.rate())
	}
	printResult("backup.mib.per.s", median(backupRates), "MiB/s", goal{})
	printResult("backup.etcdctl.mib.per.s", median(etcdctlRates), "MiB/s", goal{})
	printResult("backup.ratio", median(ratios), "ratio", atLeast(0.9))
	printResult("backup.verified.mib.per.s", median(overallRates), "MiB/s", goal{})
	return nil
}
