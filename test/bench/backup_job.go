package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/test/storeserver"
)

const mebibyte = 1 << 20

// diskSettleDelay is how long to wait after deleting large files.
const diskSettleDelay = 5 * time.Second

// backupResult is the result of one EtcdBackup, as reported by its Job.
type backupResult struct {
	backupformat.Manifest
	peakBytes int64 // peak memory of the Job
}

// saveRate returns the throughput in MiB/s of the transfer from the member to the store. overallRate also includes the
// time to hash the keys and to read the backup back.
func (s backupResult) saveRate() float64    { return mibPerSecond(s.Plain.Size, s.SaveDuration()) }
func (s backupResult) overallRate() float64 { return mibPerSecond(s.Plain.Size, s.Duration()) }

// window returns the interval during which the Job ran.
func (s backupResult) window() window { return window{s.CreatedAt, s.CreatedAt.Add(s.Duration())} }

func mibPerSecond(bytes int64, d time.Duration) float64 {
	return float64(bytes) / mebibyte / d.Seconds()
}

// unlimitedRate is a maxBytesPerSecond that no disk reaches.
const unlimitedRate = "1Ti"

// runBackup creates an uncompressed EtcdBackup in the store and waits for it to complete. It does not delete the
// backup. An empty maxBytesPerSecond selects Quorate's default.
func (d *backupBench) runBackup(ctx context.Context, name, maxBytesPerSecond string) (backupResult, error) {
	settings := v1alpha1.BackupTemplate{Compression: v1alpha1.CompressionNone}
	if maxBytesPerSecond != "" {
		settings.MaxBytesPerSecond = new(resource.MustParse(maxBytesPerSecond))
	}
	if _, err := d.completeBackup(ctx, name, settings); err != nil {
		return backupResult{}, err
	}
	result, err := d.readJobResult(ctx, name)
	d.sourceMember = result.Member.Name
	return result, err
}

// runDefaultBackup takes a backup with default settings, and reads its manifest from the store. The result has no peakBytes.
func (d *backupBench) runDefaultBackup(ctx context.Context, name string) (result backupResult, err error) {
	backup, err := d.completeBackup(ctx, name, v1alpha1.BackupTemplate{})
	if err != nil {
		return result, err
	}
	dir, err := d.storeDir(ctx)
	if err != nil {
		return result, err
	}
	text, err := os.ReadFile(filepath.Join(dir, backupformat.Name(strings.TrimPrefix(backup.Status.Location, storeserver.DistantURL)).ManifestKey()))
	if err == nil {
		result.Manifest, err = backupformat.Decode(text)
	}
	return result, err
}

// completeBackup creates an EtcdBackup, waits until it is complete, and makes it the lastBackup.
func (d *backupBench) completeBackup(ctx context.Context, name string, settings v1alpha1.BackupTemplate) (*v1alpha1.EtcdBackup, error) {
	backup := &v1alpha1.EtcdBackup{Name: name, Namespace: namespace}
	backup.Spec = v1alpha1.EtcdBackupSpec{ClusterName: d.cluster.name(), StoreName: storeName, BackupTemplate: settings}
	if err := d.b.Create(ctx, backup); err != nil {
		return nil, err
	}
	if err := waitUntil(ctx, "the backup "+name+" is complete", func() (bool, error) {
		if err := d.b.Get(ctx, client.ObjectKeyFromObject(backup), backup); err != nil {
			return false, err
		}
		return isComplete(backup.Status.Conditions)
	}); err != nil {
		return nil, err
	}
	d.lastBackup = name
	return backup, nil
}

// isComplete reports whether an EtcdBackup or EtcdRestore is complete. It returns a failure as an error.
func isComplete(conditions []metav1.Condition) (bool, error) {
	if failed := meta.FindStatusCondition(conditions, v1alpha1.ConditionFailed); failed != nil && failed.Status == metav1.ConditionTrue {
		return false, errors.New(failed.Message)
	}
	return meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionComplete), nil
}

// readJobResult decodes the termination message of the backup Job's container.
func (d *backupBench) readJobResult(ctx context.Context, name string) (backupResult, error) {
	pods := &corev1.PodList{}
	if err := d.b.List(ctx, pods, client.InNamespace(namespace), client.MatchingLabels{v1alpha1.LabelBackup: name}); err != nil {
		return backupResult{}, err
	}
	for _, pod := range pods.Items {
		for _, c := range pod.Status.ContainerStatuses {
			if c.State.Terminated == nil || c.State.Terminated.ExitCode != 0 {
				continue
			}
			result, err := backupformat.DecodeResult([]byte(c.State.Terminated.Message))
			if err != nil {
				return backupResult{}, err
			}
			if result.Save.Manifest == nil || result.Save.Manifest.SavedMillis == 0 || result.PeakBytes == 0 {
				return backupResult{}, fmt.Errorf("the Job of backup %s does not tell how long it took: %s", name, c.State.Terminated.Message)
			}
			return backupResult{*result.Save.Manifest, result.PeakBytes}, nil
		}
	}
	return backupResult{}, fmt.Errorf("no pod of backup %s has ended well", name)
}

// preallocateStore writes to all blocks of the store's volume once, so that it behaves like a real disk. The store's
// and the members' volumes are sparse files, so the first write to a block also modifies the file system that they all
// share.
func (d *backupBench) preallocateStore(ctx context.Context) error {
	dir, err := d.storeDir(ctx)
	if err != nil {
		return err
	}
	var stats syscall.Statfs_t
	if err := syscall.Statfs(dir, &stats); err != nil {
		return err
	}
	path := filepath.Join(dir, "blocks")
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	zeros := make([]byte, mebibyte)
	size := resource.MustParse(storeSize)
	for remaining := min(int64(stats.Bavail)*stats.Bsize, size.Value()) - 64*mebibyte; remaining > 0 && err == nil; remaining -= mebibyte {
		_, err = f.Write(zeros)
	}
	return errors.Join(err, f.Sync(), f.Close(), os.Remove(path))
}

// clearStore deletes all files in the store, so that each backup starts with the same free space.
func (d *backupBench) clearStore(ctx context.Context) error {
	dir, err := d.storeDir(ctx)
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if err := os.RemoveAll(filepath.Join(dir, e.Name())); err != nil {
			return err
		}
	}
	// Without this, the next measurement would wait for the file system to free the blocks.
	syscall.Sync()
	return sleep(ctx, diskSettleDelay)
}

// storeDir returns the path of the store's volume on this machine.
func (d *backupBench) storeDir(ctx context.Context) (string, error) {
	return d.b.volumeDir(ctx, d.store.Name)
}

// volumeDir returns the path of a bound PVC's volume on this machine.
func (b *bench) volumeDir(ctx context.Context, pvcName string) (string, error) {
	pvc := &corev1.PersistentVolumeClaim{}
	if err := b.Get(ctx, client.ObjectKey{Namespace: namespace, Name: pvcName}, pvc); err != nil {
		return "", err
	}
	volume := &corev1.PersistentVolume{}
	if err := b.Get(ctx, client.ObjectKey{Name: pvc.Spec.VolumeName}, volume); err != nil {
		return "", err
	}
	if volume.Spec.Local == nil {
		return "", fmt.Errorf("the volume of %s is no folder of a node: is this the local Kubernetes?", pvc.Name)
	}
	return volume.Spec.Local.Path, nil
}
