package main

import (
	"context"
	"fmt"
	"math"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	corev1 "k8s.io/api/core/v1"
)

// The most copies of the database that exist at once:
//
//	fill        4  three members, and a snapshot for one that lags
//	copy        4
//	rollout     3
//	defragment  4  one member at a time has two
//	replace     3  the volume is deleted first
//	survivor    3  the survivor's second copy is deleted before the others join
//	backup      4  at most, since it is compressed
//	restore     4  the backup and a new cluster; the old cluster is deleted first
//
// Volumes are sparse files that keep the blocks of deleted files, so this holds only because they are trimmed.
const (
	peakCopies = 4
	// copyOverhead allows for free pages. volumeOverheadGiB allows for the WAL and the file system's journal.
	copyOverhead, volumeOverheadGiB = 1.05, 0.5
	// Below trimBelowGiB of free space, volumes are trimmed even during an operation. Below abortBelowGiB, the run ends.
	trimBelowGiB, abortBelowGiB = 4, 1
)

// checkRoom refuses a size that does not fit in the quota or on the disk. All arguments are in GiB.
func checkRoom(size, quota, free float64) error {
	if size*copyOverhead > quota {
		return fmt.Errorf("a database of %g GiB leaves no room in the quota of %g GiB. Lower BENCH_SIZES", size, quota)
	}
	const fixed = peakCopies*volumeOverheadGiB + trimBelowGiB
	if needed := peakCopies*copyOverhead*size + fixed; needed > free {
		advice := "Free some space"
		if largest := math.Floor((free-fixed)/(peakCopies*copyOverhead)*10) / 10; largest > 0 {
			advice += fmt.Sprintf(", or end BENCH_SIZES at %g", largest)
		}
		return fmt.Errorf("a database of %g GiB needs %.1f GiB of disk, and %.1f GiB are free. %s", size, needed, free, advice)
	}
	return nil
}

// readFreeGiB returns the free space for the volumes, which are in the directory of the kubeconfig.
func (b *bench) readFreeGiB() (float64, error) {
	var stats syscall.Statfs_t
	if err := syscall.Statfs(filepath.Dir(b.options.kubeconfig), &stats); err != nil {
		return 0, fmt.Errorf("read the free space: %w", err)
	}
	return float64(stats.Bavail) * float64(stats.Bsize) / gibibyte, nil
}

// listVolumeDirs returns the mount points of the benchmark's bound volumes. It returns none after an error.
func (b *bench) listVolumeDirs(ctx context.Context) (dirs []string) {
	volumes := &corev1.PersistentVolumeList{}
	_ = b.List(ctx, volumes)
	for _, v := range volumes.Items {
		if v.Status.Phase == corev1.VolumeBound && v.Spec.ClaimRef != nil && v.Spec.ClaimRef.Namespace == namespace && v.Spec.Local != nil {
			dirs = append(dirs, v.Spec.Local.Path)
		}
	}
	return dirs
}

// findLoopDevice returns the loop device that is mounted at dir, or "".
func findLoopDevice(dir string) string {
	dir, _ = filepath.EvalSymlinks(dir)
	for line := range strings.Lines(readText("/proc/self/mounts")) {
		if fields := strings.Fields(line); len(fields) > 1 && fields[1] == dir && strings.HasPrefix(fields[0], "/dev/loop") {
			return fields[0]
		}
	}
	return ""
}

// trimVolumes returns the blocks of deleted files to the machine's disk.
func (b *bench) trimVolumes(ctx context.Context) {
	for _, dir := range b.listVolumeDirs(ctx) {
		if findLoopDevice(dir) != "" {
			runOptionalTool(ctx, "fstrim", dir)
		}
	}
}

// useDirectIO keeps the volumes' backing files out of the page cache, which would otherwise hold every database twice.
func (b *bench) useDirectIO(ctx context.Context, doneDirs map[string]bool) {
	for _, dir := range b.listVolumeDirs(ctx) {
		if doneDirs[dir] {
			continue
		}
		doneDirs[dir] = true
		if device := findLoopDevice(dir); device != "" {
			runOptionalTool(ctx, "losetup", "--direct-io=on", device)
		} else {
			printNote("%s is not on a loop device, so it is not trimmed", dir)
		}
	}
}

func runOptionalTool(ctx context.Context, name string, args ...string) {
	if out, err := exec.CommandContext(ctx, name, args...).CombinedOutput(); err != nil && ctx.Err() == nil {
		printNote("%s %v failed: %v: %s", name, args, err, strings.TrimSpace(string(out)))
	}
}
