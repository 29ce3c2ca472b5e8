package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// The volumes of the backup benchmark.
const (
	databaseVolumeSize = "4Gi"
	storeName          = "store"
	storeSize          = "8Gi" // enough for three uncompressed backups
)

// backupBench holds a cluster with a large database and the PVC that stores its backups. etcdctl saves to the same
// PVC, so that both use the same disk.
type backupBench struct {
	b       *bench
	cluster *benchCluster
	store   *corev1.PersistentVolumeClaim
	// sourceMember is the member that the most recent backup read from, and lastBackup is the name of that backup.
	sourceMember, lastBackup string
}

// measureBackup fills a database, then compares Quorate's backup and restore with etcd's own tools. Each step depends
// on the previous ones.
func (b *bench) measureBackup(ctx context.Context) error {
	if err := b.removeClusters(ctx, quorateCluster{}, bareCluster{}); err != nil {
		return err
	}
	d, err := b.newBackupBench(ctx)
	if err != nil {
		return err
	}
	defer d.remove(context.WithoutCancel(ctx))
	for _, step := range []struct {
		description string
		run         func(context.Context) error
	}{
		{"fill the database and compare the Job's memory", d.measurePeakMemory},
		{"save beside etcdctl", d.measureSaveRate},
		{"write during a backup", d.measureWrites},
		{"recover from a survivor", d.measureRecovery},
		{"restore beside etcdutl", d.measureRestore},
	} {
		start := time.Now()
		if err := step.run(ctx); err != nil {
			return fmt.Errorf("%s: %w", step.description, err)
		}
		printNote("to %s took %.0f s; load %s", step.description, time.Since(start).Seconds(), readFirstFields("/proc/loadavg", 1))
	}
	return nil
}

func (b *bench) newBackupBench(ctx context.Context) (*backupBench, error) {
	d := &backupBench{b: b, store: newPVC(memberPVCName(storeName, 0), storeSize)}
	err := d.createStore(ctx)
	if err != nil {
		return nil, err
	}
	d.cluster, err = b.createCluster(ctx, "large", replicas, withLargeDatabase)
	return d, err
}

// withLargeDatabase sizes a cluster for the large database. It also makes etcd keep fewer Raft entries in memory than
// the default, because the large values would otherwise use a lot of memory.
func withLargeDatabase(c *v1alpha1.EtcdCluster) {
	c.Spec.Storage.Size = resource.MustParse(databaseVolumeSize)
	c.Spec.Etcd.QuotaBackend = new(resource.MustParse("3Gi"))
	c.Spec.Etcd.SnapshotCount = new(int64(500))
	c.Spec.Etcd.ExtraConfig = map[string]string{"snapshot-catchup-entries": "100"}
}

func newPVC(name, size string) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		Name: name, Namespace: namespace,
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(size)}},
		},
	}
}

// removeCluster deletes the cluster. It is idempotent.
func (d *backupBench) removeCluster(ctx context.Context) {
	if d.cluster != nil {
		d.cluster.remove(ctx)
		d.cluster = nil
	}
}

// remove deletes the cluster, the backups and then their store. The order matters, because a PVC is not deleted while
// any pod references it, even a completed one.
func (d *backupBench) remove(ctx context.Context) {
	d.removeCluster(ctx)
	err := d.b.DeleteAllOf(ctx, &v1alpha1.EtcdBackup{}, client.InNamespace(namespace))
	if err == nil {
		err = d.b.DeleteAllOf(ctx, &v1alpha1.EtcdBackupStore{}, client.InNamespace(namespace))
	}
	if err == nil {
		err = errors.Join(d.removeBucket(ctx), d.b.Delete(ctx, d.store))
	}
	if err == nil {
		err = d.b.waitForDeletion(ctx, storeName)
	}
	if err != nil {
		printNote("the store of the backups is left behind: %v", err)
	}
}
