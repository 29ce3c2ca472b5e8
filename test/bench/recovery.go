package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/units"
)

const (
	recoveryCluster, recoveryKeys = "recovered", "store-keys"
	// A quiet cluster has two small puts in each segment.
	recoveryPuts   = 2
	throttledShare = "0.05"
)

// recoveryBench has an encrypted and signed store with one backup of a cluster that no longer exists.
type recoveryBench struct {
	*backupBench
	archive generatedArchive
}

// measureRecovery recovers a cluster of one member from a day of archive, and lists the store once it has a week.
func (b *bench) measureRecovery(ctx context.Context) error {
	r := &recoveryBench{backupBench: &backupBench{b: b, store: newPVC(memberPVCName(storeName, 0), storeSize)}}
	defer r.remove(context.WithoutCancel(ctx))
	if err := r.prepare(ctx); err != nil {
		return err
	}

	if err := r.timeRecovery(ctx, "recovery.day.seconds", atMost(15)); err != nil {
		return err
	}

	control := filepath.Join(r.archive.dir, ".throttled") // See test/bench/peer.
	if err := os.WriteFile(control, []byte(throttledShare), 0o644); err != nil {
		return err
	}
	if err := cmp.Or(r.timeRecovery(ctx, "recovery.day.throttled.seconds", atMost(30)), os.Remove(control)); err != nil {
		return err
	}

	if err := r.archive.write(ctx, segmentsPerDay, 7*segmentsPerDay); err != nil {
		return err
	}
	return r.timeListing(ctx)
}

func (r *recoveryBench) prepare(ctx context.Context) (err error) {
	r.archive = generatedArchive{puts: recoveryPuts, newValue: rand.Text}
	if r.archive.storeKeys, err = r.createKeys(ctx); err != nil {
		return err
	}
	err = r.createStore(ctx, func(s *v1alpha1.EtcdBackupStore) {
		s.Spec.Encryption, s.Spec.Signing = &v1alpha1.BackupEncryption{SecretName: recoveryKeys}, &v1alpha1.BackupSigning{SecretName: recoveryKeys}
	})
	if err != nil {
		return err
	}

	if r.cluster, err = r.b.createCluster(ctx, recoveryCluster, 1); err != nil {
		return err
	}
	saved, err := r.runDefaultBackup(ctx, "base")
	if err != nil {
		return err
	}
	r.removeCluster(ctx)

	r.archive.base = saved.Manifest
	if r.archive.dir, err = r.storeDir(ctx); err != nil {
		return err
	}
	return r.archive.write(ctx, 0, segmentsPerDay)
}

func (r *recoveryBench) createKeys(ctx context.Context) (storeKeys, error) {
	dir, err := os.MkdirTemp("", "bench-keys-")
	if err != nil {
		return storeKeys{}, err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	keys, err := writeStoreKeys(dir)
	secret := &corev1.Secret{Name: recoveryKeys, Namespace: namespace, Data: map[string][]byte{}}
	for _, name := range []string{backupformat.KeyRecipients, backupformat.KeyIdentities, backupformat.KeyPrivateKey} {
		if err == nil {
			secret.Data[name], err = os.ReadFile(filepath.Join(dir, name))
		}
	}
	if err != nil {
		return keys, err
	}
	return keys, r.b.Create(ctx, secret)
}

// timeRecovery measures the time from applying the EtcdCluster until it is Ready, and notes each progress that its status shows.
func (r *recoveryBench) timeRecovery(ctx context.Context, name string, limit goal) (err error) {
	start, shown := time.Now(), ""
	r.cluster, err = r.b.applyCluster(ctx, recoveryCluster, 1, func(c *v1alpha1.EtcdCluster) {
		c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{StoreName: storeName}}
	})
	if err != nil {
		return err
	}
	defer r.removeCluster(ctx)

	c := r.cluster.object
	err = waitUntil(ctx, "the cluster is recovered", func() (bool, error) {
		err := r.b.Get(ctx, client.ObjectKeyFromObject(c), c)
		if text := units.WithProgress("", c.Status.Progress); text != shown && text != "" {
			printNote("after %.1f s: %s", time.Since(start).Seconds(), text)
			shown = text
		}
		return meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady), err
	})
	elapsed := time.Since(start)
	if err != nil {
		return err
	}

	if want := r.archive.base.Revision + segmentsPerDay*recoveryPuts; c.Status.Timeline == nil || c.Status.Timeline.ForkRevision != want {
		return fmt.Errorf("the cluster has not reached revision %d: %+v", want, c.Status.Timeline)
	}
	printResult(name, elapsed.Seconds(), "seconds", limit)
	return nil
}

// timeListing runs the plugin's command backups. The first run does not count, because the S3 server then reads the directory.
func (r *recoveryBench) timeListing(ctx context.Context) error {
	var seconds []float64
	for range 4 {
		start := time.Now()
		out, err := exec.CommandContext(ctx, r.b.options.plugin, "backups", recoveryCluster, "--store", storeName,
			"--kubeconfig", r.b.options.kubeconfig, "-n", namespace).CombinedOutput()
		if err != nil || !bytes.Contains(out, []byte("base")) {
			return errors.Join(fmt.Errorf("the backup is not listed: %s", out), err)
		}
		seconds = append(seconds, time.Since(start).Seconds())
	}

	printNote("listings of %d segments: %.2f s", 7*segmentsPerDay, seconds)
	printResult("backups.week.seconds", median(seconds[1:]), "seconds", atMost(3))
	return nil
}
