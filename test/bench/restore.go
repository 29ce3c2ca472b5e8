package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// revisionBump makes etcdutl raise the revision, as Quorate does. The amount does not affect the time.
const revisionBump = 1_000_000_000

// measureLargeRestore is the part of measureBackup that measureRestore needs.
func (b *bench) measureLargeRestore(ctx context.Context) error {
	d, err := b.newBackupBench(ctx)
	if err != nil {
		return err
	}
	defer d.remove(context.WithoutCancel(ctx))

	if err := d.measurePeakMemory(ctx); err != nil {
		return err
	}
	return d.measureRestore(ctx)
}

// measureRestore bootstraps a three-member cluster from the last backup. For comparison, it first restores the same
// database three times in parallel with etcdutl, each on a separate volume and node, as the members do.
//
// restore.seconds is the time from applying the EtcdCluster until it is Ready. restore.ratio divides it by the slowest
// etcdutl run, which has its file on the volume already, and starts no etcd.
func (d *backupBench) measureRestore(ctx context.Context) error {
	backup := d.lastBackup
	manual := manualRestore{d.b}
	defer manual.remove(context.WithoutCancel(ctx))
	if err := manual.save(ctx, d); err != nil {
		return err
	}
	d.removeCluster(ctx) // Free the machine for the restores. The backup outlives its cluster.
	slowest, err := manual.restore(ctx)
	if err != nil {
		return err
	}
	manual.remove(ctx)
	start := time.Now()
	s, err := d.b.createCluster(ctx, "restored", replicas, withLargeDatabase, func(c *v1alpha1.EtcdCluster) {
		c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{BackupName: backup}}
	})
	if err != nil {
		return err
	}
	defer s.remove(ctx)
	stagedAt, err := s.lastSnapshotArrival(ctx)
	if err != nil {
		return err
	}
	elapsed := s.readyAt.Sub(start)
	printNote("restore: on all volumes after %.2f s, Ready %.2f s later; the slowest of %d etcdutl snapshot restore at once %.2f s; load %s",
		stagedAt.Sub(start).Seconds(), s.readyAt.Sub(stagedAt).Seconds(), replicas, slowest.Seconds(), readFirstFields("/proc/loadavg", 1))
	printResult("restore.seconds", elapsed.Seconds(), "seconds", goal{})
	printResult("restore.etcdutl.seconds", slowest.Seconds(), "seconds", goal{})
	printResult("restore.ratio", elapsed.Seconds()/slowest.Seconds(), "ratio", atMost(2.5))
	return s.b.checkVoters(ctx, s.name())
}

// lastSnapshotArrival returns the time at which the last member had the complete snapshot on its volume.
func (s *benchCluster) lastSnapshotArrival(ctx context.Context) (last time.Time, err error) {
	for ordinal := range replicas {
		log, err := s.b.clientset.CoreV1().Pods(namespace).GetLogs(s.memberName(ordinal), &corev1.PodLogOptions{}).DoRaw(ctx)
		if err != nil {
			return last, fmt.Errorf("read the log of %s: %w", s.memberName(ordinal), err)
		}
		arrival, err := parseSnapshotArrival(string(log))
		if err != nil {
			return last, fmt.Errorf("%s: %w", s.memberName(ordinal), err)
		}
		if arrival.After(last) {
			last = arrival
		}
	}
	return last, nil
}

// snapshotArrivedMessage is the message that a member logs when the complete snapshot is on its volume.
const snapshotArrivedMessage = "a snapshot has arrived"

// parseSnapshotArrival returns the timestamp of snapshotArrivedMessage in a member's log.
func parseSnapshotArrival(log string) (time.Time, error) {
	for _, entry := range parseLog("", log) {
		if entry.Message == snapshotArrivedMessage {
			return entry.Time, nil
		}
	}
	return time.Time{}, fmt.Errorf("its log lacks %q", snapshotArrivedMessage)
}

// manualRestore restores a snapshot onto three volumes with etcd's own tools.
type manualRestore struct{ b *bench }

const manualRestoreName = "byhand"

func (m manualRestore) pvcName(n int) string { return memberPVCName(manualRestoreName, n) }

// save creates the PVCs and saves a snapshot onto each with etcdctl.
func (m manualRestore) save(ctx context.Context, d *backupBench) error {
	for n := range replicas {
		if err := m.b.Create(ctx, newPVC(m.pvcName(n), databaseVolumeSize)); err != nil {
			return err
		}
	}
	_, err := m.runOnEachVolume(func(n int) *corev1.Pod {
		return d.newEtcdctlSavePod(fmt.Sprintf("%s-%d", manualRestoreName, n), m.pvcName(n), toolDataDir+"/snapshot.db")
	})(ctx)
	return err
}

// restore runs etcdutl on each volume and returns the longest duration.
func (m manualRestore) restore(ctx context.Context) (time.Duration, error) {
	timings, err := m.runOnEachVolume(func(n int) *corev1.Pod {
		return m.b.newToolPod(fmt.Sprintf("%s-%d", manualRestoreName, n), m.pvcName(n), nil,
			"restore", toolDataDir+"/snapshot.db", toolDataDir+"/etcd", "m", fmt.Sprint(revisionBump))
	})(ctx)
	var longest time.Duration
	for _, t := range timings {
		longest = max(longest, t.duration())
	}
	return longest, err
}

// runOnEachVolume returns a function that runs one pod per volume in parallel, each on a different node.
func (m manualRestore) runOnEachVolume(newPod func(n int) *corev1.Pod) func(context.Context) ([]toolTiming, error) {
	return func(ctx context.Context) ([]toolTiming, error) {
		var wg sync.WaitGroup
		timings, failures := make([]toolTiming, replicas), make([]error, replicas)
		for n := range replicas {
			p := newPod(n)
			p.Labels = bareLabels(manualRestoreName)
			p.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{
				TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule,
				LabelSelector: &metav1.LabelSelector{MatchLabels: p.Labels},
			}}
			wg.Go(func() { timings[n], failures[n] = m.b.runToolPod(ctx, p) })
		}
		wg.Wait()
		for _, err := range failures {
			if err != nil {
				return nil, err
			}
		}
		return timings, nil
	}
}

// remove deletes the PVCs. It is idempotent.
func (m manualRestore) remove(ctx context.Context) {
	for n := range replicas {
		if err := client.IgnoreNotFound(m.b.Delete(ctx, newPVC(m.pvcName(n), databaseVolumeSize))); err != nil {
			printNote("the PVC %s is left behind: %v", m.pvcName(n), err)
		}
	}
	if err := m.b.waitForDeletion(ctx, manualRestoreName); err != nil {
		printNote("%v", err)
	}
}
