package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/volume"
)

const (
	copyOperation, backupOperation, restoreOperation = "copy", "backup", "restore"
	inPlaceOperation, toTimeOperation                = "inplace", "totime"
)

// sizeOperation is measured at each size. run sets the times of the result.
type sizeOperation struct {
	name, title string
	run         func(*sizeBench, context.Context, *sizeResult) error
}

// sizeOperations ends with backup and restore, so that the store is empty during the others. The restored cluster grows to
// the next size.
var sizeOperations = []sizeOperation{
	{copyOperation, "Copy the file once", (*sizeBench).copyDatabase},
	{"rollout", "Restart all members", (*sizeBench).rollOut},
	{"defragment", "Defragment all", (*sizeBench).defragment},
	{"replace", "Replace a member", (*sizeBench).replaceFollower},
	{"survivor", "Survivor recovery", (*sizeBench).recoverQuorum},
	{inPlaceOperation, "Restore in place", (*sizeBench).restoreInPlace},
	{toTimeOperation, "Restore to a time", (*sizeBench).restoreToTime},
	{backupOperation, "Backup", (*sizeBench).backUp},
	{restoreOperation, "Restore", (*sizeBench).restoreBackup},
}

// sizePace leaves the CPUs to the operation, and does not take a slow write for an outage.
var sizePace = writerPace{interval: 100 * time.Millisecond, attemptTimeout: time.Second, retryTimeout: 5 * time.Second, connections: 1}

// copyDatabase is the baseline: it copies a member's database to another volume, and syncs it.
func (s *sizeBench) copyDatabase(ctx context.Context, r *sizeResult) error {
	memberDir, memberErr := s.b.volumeDir(ctx, memberPVCName(s.cluster.name(), 0))
	storeDir, storeErr := s.storeDir(ctx)
	if err := errors.Join(memberErr, storeErr); err != nil {
		return err
	}
	from, err := os.Open(volume.Layout(memberDir).Database())
	if err != nil {
		return err
	}
	defer func() { _ = from.Close() }()
	to, err := os.Create(filepath.Join(storeDir, "copy"))
	if err != nil {
		return err
	}
	start := time.Now()
	r.Bytes, err = io.CopyBuffer(struct{ io.Writer }{to}, struct{ io.Reader }{from}, make([]byte, mebibyte)) // Files would ignore the buffer.
	err = errors.Join(err, to.Sync(), to.Close())
	r.Seconds = time.Since(start).Seconds()
	return err
}

// timeUnderWrites measures an operation during which the cluster should accept writes.
func (s *sizeBench) timeUnderWrites(ctx context.Context, r *sizeResult, operation func() error) error {
	w, err := s.b.startPacedWriter(withShortWaits(ctx), s.cluster.name(), sizePace)
	if err != nil {
		return err
	}
	defer w.remove(ctx)
	start := time.Now()
	if err := operation(); err != nil {
		return err
	}
	return r.finish(ctx, w, window{start, time.Now()}, false)
}

// finish stops the writer once it has shown that the cluster accepts writes, and records the times.
func (r *sizeResult) finish(ctx context.Context, w *writer, operation window, beginsWithOutage bool) error {
	r.Seconds = operation.duration().Seconds()
	if err := w.waitForWrites(withShortWaits(ctx), 10); err != nil {
		return err
	}
	h, err := w.stop(ctx)
	if err == nil {
		r.recordWrites(h, operation, beginsWithOutage)
	}
	return err
}

func (s *sizeBench) rollOut(ctx context.Context, r *sizeResult) error {
	s.sequence++
	return s.timeUnderWrites(ctx, r, func() error {
		_, err := s.cluster.restartAll(ctx, s.sequence)
		return err
	})
}

// defragment is the slowest case for the size: the database has no free pages, so all of it is copied.
func (s *sizeBench) defragment(ctx context.Context, r *sizeResult) error {
	c := s.cluster
	return s.timeUnderWrites(ctx, r, func() error {
		base, value := c.object.DeepCopy(), v1alpha1.FormatRequest(v1alpha1.OperationDefragment, "", time.Now())
		metav1.SetMetaDataAnnotation(&c.object.ObjectMeta, v1alpha1.AnnotationRequest, value)
		if err := s.b.Patch(ctx, c.object, client.MergeFrom(base)); err != nil {
			return err
		}
		return waitUntil(ctx, "all members are defragmented", func() (bool, error) {
			ready, err := c.isReady(ctx)
			switch request := c.object.Status.Request; {
			case err != nil || request == nil || request.Value != value:
				return false, err
			case request.Phase == v1alpha1.RequestFailed:
				return false, errors.New(request.Message)
			default:
				return ready && request.Phase == v1alpha1.RequestCompleted, nil
			}
		})
	})
}

func (s *sizeBench) replaceFollower(ctx context.Context, r *sizeResult) error {
	ordinal := 1
	if s.cluster.object.Status.Leader == s.cluster.memberName(ordinal) {
		ordinal++
	}
	return s.timeUnderWrites(ctx, r, func() error {
		_, err := s.cluster.replaceMember(ctx, ordinal)
		return err
	})
}

// recoverQuorum measures from the creation of the EtcdRestore.
func (s *sizeBench) recoverQuorum(ctx context.Context, r *sizeResult) error {
	quick := withShortWaits(ctx)
	w, err := s.b.startPacedWriter(quick, s.cluster.name(), sizePace)
	if err != nil {
		return err
	}
	defer w.remove(ctx)
	if err := s.cluster.loseQuorum(quick); err != nil {
		return err
	}
	// A terminating member could still acknowledge a write, which would count as the end of the outage.
	if err := waitUntil(quick, "the lost members have stopped", func() (bool, error) {
		return !slices.ContainsFunc(s.b.listQuoratePods(ctx), func(p corev1.Pod) bool {
			return isPodOf(p.Name, s.cluster.name()) && p.DeletionTimestamp != nil
		}), nil
	}); err != nil {
		return err
	}
	if err := s.settleDisk(ctx); err != nil {
		return err
	}
	start := time.Now()
	if err := s.cluster.recoverFromSurvivor(ctx); err != nil {
		return err
	}
	return r.finish(ctx, w, window{start, time.Now()}, true)
}

func (s *sizeBench) backUp(ctx context.Context, r *sizeResult) error {
	return s.timeUnderWrites(ctx, r, func() error {
		name := s.newName()
		backup, err := s.runDefaultBackup(ctx, name)
		if err != nil {
			// Its Job must not keep running during the next operations.
			object := &v1alpha1.EtcdBackup{Name: name, Namespace: namespace}
			return errors.Join(err, s.b.saveLogs(ctx, s.logDir(r.GiB, "failed-backup"), r.StartTime), s.b.Delete(ctx, object))
		}
		r.Bytes, r.Detail = backup.Plain.Size, fmt.Sprintf("%.0f MiB stored", toMiB(backup.Stored.Size))
		for _, p := range backup.phases() {
			r.Detail += fmt.Sprintf("; %s for %.1f s", p.description, p.duration().Seconds())
		}
		return nil
	})
}

// restoreBackup bootstraps a new cluster, and measures from its creation. A restore in place would keep the old volumes.
func (s *sizeBench) restoreBackup(ctx context.Context, r *sizeResult) error {
	if s.lastBackup == "" {
		return errors.New("the backup has failed")
	}
	s.removeCluster(ctx)
	if err := s.settleDisk(ctx); err != nil {
		return err
	}
	s.monitor.takeFootprint(ctx) // that of the deleted cluster
	start := time.Now()
	if err := s.applyCluster(ctx, &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{BackupName: s.lastBackup}}); err != nil {
		return err
	}
	// The kubelet would back off from a missing Secret, and CoreDNS would cache that the Service does not exist.
	for suffix, object := range map[string]client.Object{"-client-tls": &corev1.Secret{}, "-client": &corev1.Service{}} {
		key := client.ObjectKey{Namespace: namespace, Name: s.cluster.name() + suffix}
		if err := waitUntil(ctx, key.Name+" exists", func() (bool, error) {
			err := s.b.Get(ctx, key, object)
			return err == nil, client.IgnoreNotFound(err)
		}); err != nil {
			return err
		}
	}
	w, err := s.b.createWriter(ctx, s.cluster.name(), sizePace)
	if err != nil {
		return err
	}
	defer w.remove(ctx)
	readyAt, err := s.cluster.waitForSteadyState(ctx)
	if err != nil {
		return err
	}
	if arrival, err := s.cluster.lastSnapshotArrival(ctx); err == nil {
		r.Detail = fmt.Sprintf("on all volumes after %.1f s", arrival.Sub(start).Seconds())
	}
	return r.finish(ctx, w, window{start, readyAt}, true)
}
