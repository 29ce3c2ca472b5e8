package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

const sizePollInterval = 250 * time.Millisecond

// sizeBench grows one cluster through the sizes, and measures each operation at each size.
type sizeBench struct {
	backupBench
	production v1alpha1.EtcdClusterSpec
	monitor    *sizeMonitor
	// filledGiB and keys describe the data that the cluster must have.
	filledGiB float64
	keys      int
	// sequence makes names and changed settings unique.
	sequence int
}

func (b *bench) measureSizes(ctx context.Context) error {
	o := b.options.size
	sizes, sizesErr := o.parseSizes()
	operations, operationsErr := o.selectOperations()
	production, sampleErr := readClusterSpec(productionSample)
	_, resultsErr := o.loadResults()
	free, diskErr := b.readFreeGiB()
	if err := errors.Join(sizesErr, operationsErr, sampleErr, resultsErr, diskErr, os.MkdirAll(o.resultsDir, 0o755)); err != nil {
		return err
	}
	if err := checkRoom(slices.Max(sizes), float64(production.Etcd.QuotaBackend.Value())/gibibyte, free); err != nil {
		return err
	}
	if err := b.removeClusters(ctx, quorateCluster{}, bareCluster{}); err != nil {
		return err
	}
	printNote("size: %d members with volumes, quota and resources of %s; one put each %v; %.1f GiB free", replicas, productionSample, sizePace.interval, free)
	ctx, abort := context.WithCancelCause(withShortWaits(ctx))
	defer abort(nil)
	s := &sizeBench{
		backupBench: backupBench{b: b, store: newPVC(memberPVCName(storeName, 0), production.Storage.Size.String())}, production: production,
		monitor: &sizeMonitor{b: b, abort: abort, freeAtStart: free, directIODirs: map[string]bool{}, exits: map[string]int{}},
	}
	defer s.remove(context.WithoutCancel(ctx))
	defer repeatInBackground(ctx, time.Second, s.monitor.sample)()
	if err := errors.Join(s.createStore(ctx), s.createEmptyCluster(ctx)); err != nil {
		return err
	}
	if _, err := s.runDefaultBackup(ctx, s.newName()); err != nil { // This binds the store's volume.
		return fmt.Errorf("back up the empty cluster: %w", err)
	}
	return errors.Join(s.measureAll(ctx, sizes, operations), o.summarize())
}

// withShortWaits is for steps whose duration does not depend on the size.
func withShortWaits(ctx context.Context) context.Context {
	return withPolling(ctx, waitTimeout, sizePollInterval)
}

// measureAll continues after a failed operation. It ends if it cannot fill a cluster in two attempts.
func (s *sizeBench) measureAll(ctx context.Context, sizes []float64, operations []sizeOperation) (failures error) {
	for _, size := range sizes {
		ctx := withPolling(ctx, waitTimeout+time.Duration(size*float64(4*time.Minute)), sizePollInterval)
		for _, operation := range operations {
			start := time.Now()
			err := s.prepare(ctx, size, operation)
			if err != nil && ctx.Err() == nil {
				printProgress("starting again with an empty cluster, after: %v", err)
				failures = errors.Join(failures, err, s.b.saveLogs(ctx, s.logDir(size, "before-"+operation.name), start))
				s.removeCluster(ctx)
				err = s.prepare(ctx, size, operation)
			}
			if err != nil {
				return errors.Join(failures, err, context.Cause(ctx))
			}
			if err := s.measureOperation(ctx, size, operation); err != nil {
				failures = errors.Join(failures, fmt.Errorf("%s at %g GiB: %w", operation.name, size, err))
			}
			if ctx.Err() != nil {
				return errors.Join(failures, context.Cause(ctx))
			}
		}
	}
	return failures
}

func (s *sizeBench) newName() string {
	s.sequence++
	return fmt.Sprint("size", s.sequence)
}

func (s *sizeBench) logDir(size float64, step string) string {
	return filepath.Join(s.b.options.size.resultsDir, "logs", fmt.Sprintf("%s-%ggib-%s", time.Now().Format("0102-150405"), size, step))
}

// applyCluster creates the cluster. It omits the sample's hourly compaction, which would hit an arbitrary operation.
func (s *sizeBench) applyCluster(ctx context.Context, bootstrap *v1alpha1.Bootstrap) (err error) {
	sample := s.production.DeepCopy()
	s.cluster, err = s.b.applyCluster(ctx, s.newName(), replicas, func(c *v1alpha1.EtcdCluster) {
		c.Spec.Storage.Size, c.Spec.Etcd.QuotaBackend = sample.Storage.Size, sample.Etcd.QuotaBackend
		c.Spec.PodTemplate.Resources, c.Spec.Bootstrap = sample.PodTemplate.Resources, bootstrap
	})
	return err
}

func (s *sizeBench) createEmptyCluster(ctx context.Context) error {
	s.filledGiB, s.keys, s.lastBackup = 0, 0, ""
	if err := s.applyCluster(ctx, nil); err != nil {
		return err
	}
	_, err := s.cluster.waitForSteadyState(withShortWaits(ctx))
	return err
}

// prepare leaves a steady cluster of the given size, and no files that the operation does not need.
func (s *sizeBench) prepare(ctx context.Context, size float64, operation sizeOperation) error {
	if operation.name == restoreOperation {
		return nil // It needs only the backup, and deletes the cluster.
	}
	s.lastBackup = ""
	if err := s.clearStore(ctx); err != nil {
		return err
	}
	if s.cluster == nil {
		if err := s.createEmptyCluster(ctx); err != nil {
			return err
		}
	}
	if s.filledGiB < size {
		if err := s.grow(ctx, size); err != nil {
			return fmt.Errorf("fill %g GiB: %w", size, err)
		}
	}
	if err := s.settleDisk(ctx); err != nil {
		return err
	}
	_, err := s.cluster.waitForSteadyState(withShortWaits(ctx))
	return err
}

// settleDisk keeps the release of deleted files out of the next measurement.
func (s *sizeBench) settleDisk(ctx context.Context) error {
	s.b.trimVolumes(ctx)
	syscall.Sync()
	return sleep(ctx, diskSettleDelay)
}

func (s *sizeBench) grow(ctx context.Context, size float64) error {
	printProgress("filling from %g to %g GiB", s.filledGiB, size)
	s.b.trimVolumes(ctx)
	out, err := s.cluster.runCommand(ctx, "grow", int(size*1024))
	if err != nil {
		return err
	}
	if s.keys, err = strconv.Atoi(out); err != nil {
		return err
	}
	s.filledGiB = size
	if _, err := s.cluster.waitForSteadyState(ctx); err != nil {
		return err
	}
	return s.verifyData(ctx)
}

// verifyData also reads all databases, so that every operation starts from a similar page cache.
func (s *sizeBench) verifyData(ctx context.Context) error {
	if s.cluster == nil {
		return errors.New("there is no cluster")
	}
	printProgress("verifying %d keys on each member", s.keys)
	if _, err := s.cluster.waitForSteadyState(withShortWaits(ctx)); err != nil {
		return err
	}
	_, err := s.cluster.runCommand(ctx, "check-grown", s.keys)
	return err
}

// measureOperation runs an operation, verifies the data, and saves the result. It deletes a cluster that fails the verification.
func (s *sizeBench) measureOperation(ctx context.Context, size float64, operation sizeOperation) error {
	printProgress("%s at %g GiB", operation.name, size)
	r := sizeResult{Operation: operation.name, GiB: size, Keys: s.keys, StartTime: time.Now()}
	s.monitor.takeFootprint(ctx)
	err := operation.run(s, ctx, &r)
	r.footprint = s.monitor.takeFootprint(ctx)
	if err != nil {
		printProgress("%s failed: %v", operation.name, err)
	} else {
		printProgress("%s took %.1f s", operation.name, r.Seconds)
	}
	var dataErr error
	if operation.name != copyOperation {
		if dataErr = s.verifyData(ctx); dataErr != nil {
			err = errors.Join(err, fmt.Errorf("verify the data: %w", dataErr))
		}
	}
	if err != nil {
		r.Error = err.Error()
	}
	r.print()
	if err == nil || ctx.Err() == nil { // An interruption must not replace the result of an earlier run.
		err = errors.Join(err, s.b.options.size.saveResult(r))
	}
	err = errors.Join(err, s.b.saveLogs(ctx, s.logDir(size, operation.name), r.StartTime))
	if dataErr != nil {
		s.removeCluster(ctx)
	}
	return err
}
