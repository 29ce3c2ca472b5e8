package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
)

// measureBackupDisturbance measures writes during a backup with default settings whose store is in memory, and during a
// control that only uses as much CPU. Such a Job has no scratch space, so it writes nothing to the members' disk.
func (b *bench) measureBackupDisturbance(ctx context.Context) error {
	ctx = withPolling(ctx, 10*time.Minute, time.Second) // Frequent polls would load the machine during the backup, but not before it.
	if err := b.removeClusters(ctx, quorateCluster{}, bareCluster{}); err != nil {
		return err
	}
	d := &backupBench{b: b, store: newPVC(memberPVCName(storeName, 0), storeSize)}
	dir, err := os.MkdirTemp("/dev/shm", namespace+"-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	volume := bindToDirectory(d.store, dir)
	defer func() {
		ctx := withPolling(context.WithoutCancel(ctx), waitTimeout, pollInterval)
		_ = b.Delete(ctx, volume) // It stays until its PVC is deleted. remove reports if it does not go then.
		d.remove(ctx)
	}()
	if err := errors.Join(os.Chown(dir, nonRootID, nonRootID), b.Create(ctx, volume), d.createStore(ctx)); err != nil {
		return err
	}
	if err := d.prepareDisturbance(ctx); err != nil {
		return err
	}
	var rounds []disturbance
	var failures []error
	for round := 0; round < b.options.rounds && ctx.Err() == nil; round++ {
		printProgress("writes: round %d of %d", round+1, b.options.rounds)
		if result, err := d.measureDisturbanceRound(ctx, round); err != nil {
			printNote("the round failed: %v", err)
			failures = append(failures, err)
		} else {
			rounds = append(rounds, result)
		}
	}
	printDisturbances(rounds)
	return errors.Join(failures...)
}

// bindToDirectory returns a volume for a directory of this machine, which all nodes see, and points the PVC at it.
func bindToDirectory(pvc *corev1.PersistentVolumeClaim, dir string) *corev1.PersistentVolume {
	pvc.Spec.StorageClassName, pvc.Spec.VolumeName = new(""), filepath.Base(dir)
	return &corev1.PersistentVolume{
		Name: pvc.Spec.VolumeName,
		Spec: corev1.PersistentVolumeSpec{
			AccessModes: pvc.Spec.AccessModes, Capacity: pvc.Spec.Resources.Requests.DeepCopy(),
			PersistentVolumeSource: corev1.PersistentVolumeSource{Local: &corev1.LocalVolumeSource{Path: dir}},
			NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
				MatchExpressions: []corev1.NodeSelectorRequirement{{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpExists}},
			}}}},
		},
	}
}

// prepareDisturbance creates and fills the cluster. A first backup keeps the test of the store out of the measurement.
func (d *backupBench) prepareDisturbance(ctx context.Context) (err error) {
	quick := withPolling(ctx, waitTimeout, time.Second)
	d.cluster, err = d.b.createCluster(quick, "writes", replicas, func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.Size = resource.MustParse("8Gi") })
	if err != nil {
		return err
	}
	if _, err := d.runDefaultBackup(quick, "writes-empty"); err != nil {
		return err
	}
	printProgress("writes: filling %d MiB", d.b.options.databaseMiB)
	if _, err := d.cluster.runCommand(ctx, "grow", d.b.options.databaseMiB); err != nil {
		return err
	}
	// After large writes, members take frequent raft snapshots until many small writes have followed.
	if err := d.cluster.fill(ctx); err != nil {
		return err
	}
	syscall.Sync()
	_, err = d.cluster.waitForSteadyState(ctx)
	return err
}

// disturbance is the result of one round.
type disturbance struct {
	baseline, backup, control []time.Duration // sorted latencies
	backupCores, controlCores float64         // beyond the baseline
}

func (d *backupBench) measureDisturbanceRound(ctx context.Context, round int) (zero disturbance, _ error) {
	if err := d.clearStore(ctx); err != nil {
		return zero, err
	}
	w, target, err := d.cluster.startWriterForStep(ctx, scaleStep{replicas, replicas}, false)
	if err != nil {
		return zero, err
	}
	defer w.remove(ctx)
	machine := recordMachine(ctx)
	defer machine.stop()
	atStart := d.cluster.readDiskHistograms(ctx)
	baseline := window{time.Now().Add(2 * settleTime), time.Now().Add(2*settleTime + 2*baselineDuration)}
	if err := sleep(ctx, time.Until(baseline.to)); err != nil {
		return zero, err
	}
	beforeBackup := d.cluster.readDiskHistograms(ctx)
	backup, err := d.runDefaultBackup(ctx, fmt.Sprint("writes-", round))
	if err != nil {
		return zero, err
	}
	afterBackup := d.cluster.readDiskHistograms(ctx)
	extraCores := func(w window) float64 {
		return max(0, machine.usage(w).busyCores()-machine.usage(baseline).busyCores())
	}
	controlPhases, err := d.b.burnLike(ctx, backup.phases(), extraCores)
	if err != nil {
		return zero, fmt.Errorf("run the control: %w", err)
	}
	control := window{controlPhases[0].from, controlPhases[len(controlPhases)-1].to}
	afterControl := d.cluster.readDiskHistograms(ctx)
	h, err := w.stop(ctx)
	if err != nil {
		return zero, err
	}
	printNote("%.0f MiB from %s, confirmed by %s; %s leads; written through %s",
		toMiB(backup.Plain.Size), backup.Member.Name, backup.ConfirmedBy, d.cluster.object.Status.Leader, target)
	for _, p := range slices.Concat([]phase{{"baseline", baseline}, {"backup", backup.window()}, {"control", control}}, backup.phases(), controlPhases) {
		printNote("  %s, %.1f s: %s; %s", p.description, p.duration().Seconds(), formatLatencies(h.latencies(p.window)), machine.usage(p.window))
	}
	beforeBackup.printSince(atStart, "baseline")
	afterBackup.printSince(beforeBackup, "backup")
	afterControl.printSince(afterBackup, "control")
	result := disturbance{h.latencies(baseline), h.latencies(backup.window()), h.latencies(control), extraCores(backup.window()), extraCores(control)}
	if min(len(result.baseline), len(result.backup), len(result.control)) == 0 {
		return zero, errors.New("nothing was written in one of the windows")
	}
	return result, nil
}

// burnLike runs a pod with the CPU request of a backup, which uses cores(phase) for the time of each phase. It returns the
// phases of that pod.
func (b *bench) burnLike(ctx context.Context, phases []phase, cores func(window) float64) ([]phase, error) {
	if err := sleep(ctx, 3*settleTime); err != nil { // The kubelet still removes the previous pod.
		return nil, err
	}
	var plan []string
	for _, p := range phases {
		plan = append(plan, fmt.Sprintf("%.3f:%s", cores(p.window), p.duration()))
	}
	pod := b.newLoadPod("burn", nil, []string{"burn", strings.Join(plan, ",")})
	pod.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m")}
	out, err := b.runPod(ctx, pod)
	if err != nil {
		return nil, err
	}
	startNanos, err := strconv.ParseInt(strings.TrimSpace(out), 10, 64)
	if err != nil {
		return nil, err
	}
	var shifted []phase
	delay := time.Unix(0, startNanos).Sub(phases[0].from)
	for _, p := range phases {
		shifted = append(shifted, phase{"control for: " + p.description, window{p.from.Add(delay), p.to.Add(delay)}})
	}
	return shifted, nil
}

// printDisturbances prints the medians of the rounds with a usable baseline. Without one, it prints them without a verdict.
func printDisturbances(rounds []disturbance) {
	if len(rounds) == 0 {
		return
	}
	target := atMost(1.1)
	usable := slices.DeleteFunc(slices.Clone(rounds), func(r disturbance) bool { return hasStalls(r.baseline) })
	printNote("in %d of %d rounds, writes did not stall before the backup", len(usable), len(rounds))
	if len(usable) == 0 {
		printNote("the ratios to the baseline are therefore too low. Stop other work on this machine, or raise BENCH_ROUNDS")
		usable, target = rounds, goal{}
	}
	printMedian := func(name, unit string, g goal, value func(disturbance) float64) {
		var values []float64
		for _, r := range usable {
			values = append(values, value(r))
		}
		printResult(name, median(values), unit, g)
	}
	printMedian("writes.p99.ms", "ms", goal{}, func(r disturbance) float64 { return p99(r.baseline) })
	printMedian("writes.backup.p99.ms", "ms", goal{}, func(r disturbance) float64 { return p99(r.backup) })
	printMedian("writes.p99.ratio", "ratio", target, func(r disturbance) float64 { return p99(r.backup) / p99(r.control) })
	printMedian("writes.backup.p99.ratio", "ratio", goal{}, func(r disturbance) float64 { return p99(r.backup) / p99(r.baseline) })
	printMedian("writes.control.p99.ratio", "ratio", goal{}, func(r disturbance) float64 { return p99(r.control) / p99(r.baseline) })
	printMedian("writes.backup.cores", "cores", goal{}, func(r disturbance) float64 { return r.backupCores })
	printMedian("writes.control.cores", "cores", goal{}, func(r disturbance) float64 { return r.controlCores })
}
