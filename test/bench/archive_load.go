package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
)

const (
	archivePutRate, archiveWriters, archiveKeys = 2000, 64, 10_000

	archiveLoadDuration = 20 * time.Second
	// archiveShortDuration is that of the idle phase, and of the writes at the highest rate.
	archiveShortDuration = 4 * time.Second
)

// newArchiveValue returns 1 KiB that compresses to half its size at best.
func newArchiveValue() string {
	random := make([]byte, 512)
	_, _ = rand.Read(random) // It never fails.
	return hex.EncodeToString(random)
}

type archiveLoad struct {
	latencies    putLatencies
	acknowledged map[int64]time.Time // by revision
	last         int64
}

func (a *archiveBench) writeFor(ctx context.Context, duration time.Duration, limit rate.Limit) (archiveLoad, error) {
	load, limiter, end := archiveLoad{acknowledged: map[int64]time.Time{}}, rate.NewLimiter(limit, archiveWriters), time.Now().Add(duration)
	var mu sync.Mutex
	var writers errgroup.Group
	for writer := range archiveWriters {
		writers.Go(func() error {
			for i := writer; limiter.Wait(ctx) == nil && time.Now().Before(end); i += archiveWriters {
				value, start := newArchiveValue(), time.Now()
				response, err := a.Etcd.Put(ctx, fmt.Sprint("/load/", i%archiveKeys), value)
				if err != nil {
					return err
				}
				now, revision := time.Now(), response.Header.Revision
				mu.Lock()
				load.latencies, load.acknowledged[revision], load.last = append(load.latencies, now.Sub(start)), now, max(load.last, revision)
				mu.Unlock()
			}
			return ctx.Err()
		})
	}
	err := writers.Wait()
	slices.Sort(load.latencies)
	return load, err
}

// archiverUsage describes one run of the archiver. ownCPU is that of this process, which includes the agent.
type archiverUsage struct {
	cpu, ownCPU time.Duration
	peakMiB     float64
}

func readOwnCPU() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // It fails only for wrong arguments.
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// runArchiver runs an archiver during work, and until it has stored the revision that work returns.
func (a *archiveBench) runArchiver(ctx context.Context, work func() (int64, error)) (usage archiverUsage, err error) {
	id, before := rand.Text(), readOwnCPU()
	awaitStored := func(revision int64) error {
		return waitUntil(ctx, fmt.Sprint("the archive has revision ", revision), func() (bool, error) {
			s := a.Members[0].Report().Archive
			return s != nil && s.Archiver == id && s.Revision >= revision, nil
		})
	}
	cmd := a.newBackupCommand(ctx, a.NewArchiveRequest(id, 0))
	if err := cmd.Start(); err != nil {
		return usage, err
	}
	defer func() { usage.cpu = stopAndReadCPU(cmd) }()
	if err := awaitStored(1); err != nil {
		return usage, err
	}
	revision, err := work()
	if err := cmp.Or(err, awaitStored(revision)); err != nil {
		return usage, err
	}
	usage.ownCPU = readOwnCPU() - before
	usage.peakMiB, err = readMemoryMiB(cmd.Process.Pid, "VmHWM")
	return usage, err
}

func stopAndReadCPU(cmd *exec.Cmd) time.Duration {
	_ = cmd.Process.Signal(syscall.SIGTERM)
	_ = cmd.Wait() // An archiver never exits with success.
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

// measureArchiver runs an archiver three times: idle, catching up on writes that it missed, and during writes.
func (a *archiveBench) measureArchiver(ctx context.Context) error {
	var pollCores float64
	idle, err := a.runArchiver(ctx, func() (int64, error) {
		before := readOwnCPU()
		time.Sleep(archiveShortDuration)
		pollCores = (readOwnCPU() - before).Seconds() / archiveShortDuration.Seconds()
		return 1, nil
	})
	base, saveErr := a.runBackupCommand(ctx, a.NewSaveRequest())
	without, writeErr := a.writeFor(ctx, archiveLoadDuration, archivePutRate)
	if err := cmp.Or(err, saveErr, writeErr); err != nil {
		return err
	}
	catchingUp, err := a.runArchiver(ctx, func() (int64, error) { return without.last, nil })
	if err != nil {
		return err
	}
	var with archiveLoad
	steady, err := a.runArchiver(ctx, func() (_ int64, err error) {
		with, err = a.writeFor(ctx, archiveLoadDuration, archivePutRate)
		return with.last, err
	})
	rpo, rpoErr := a.findLongestDelay(ctx, with)
	if err := cmp.Or(err, rpoErr); err != nil {
		return err
	}
	// The agent's share would vanish in the noise of the writes, so it is measured while no client writes. It includes the idle etcd.
	agentCores := pollCores + catchingUp.ownCPU.Seconds()*archivePutRate/float64(len(without.latencies))
	archiverCores := steady.cpu.Seconds() * archivePutRate / float64(len(with.latencies))
	printNote("writes without the archiver: %s; with it: %s, %.0f puts/s", without.latencies, with.latencies,
		float64(len(with.latencies))/archiveLoadDuration.Seconds())
	printNote("agent %.3f cores, archiver %.3f; archiver idle %.0f MiB, catching up %.0f, during writes %.0f",
		agentCores, archiverCores, idle.peakMiB, catchingUp.peakMiB, steady.peakMiB)
	printResult("archive.rpo.seconds", rpo.Seconds(), "s", atMost(7))
	printResult("archive.cpu.cores", agentCores+archiverCores, "", atMost(0.15))
	printResult("archive.peak.mib", max(catchingUp.peakMiB, steady.peakMiB)-idle.peakMiB, "MiB", atMost(64))
	printResult("archive.writes.p99.ratio", with.latencies.millis(0.99)/without.latencies.millis(0.99), "", goal{})
	return a.measureMerge(ctx, *base.Save.Manifest)
}

// findLongestDelay returns the longest time from the acknowledgement of a write until its segment was written.
func (a *archiveBench) findLongestDelay(ctx context.Context, load archiveLoad) (longest time.Duration, _ error) {
	index, err := job.ListSegments(ctx, a.reader.Store, backupformat.ArchiveRoot)
	for _, name := range index {
		object, err := a.reader.Store.Stat(ctx, name.Key())
		if err != nil {
			return 0, err
		}
		for revision := name.After + 1; revision <= name.Last; revision++ {
			if at, ok := load.acknowledged[revision]; ok {
				longest = max(longest, object.ModTime.Sub(at))
			}
		}
	}
	return longest, err
}
