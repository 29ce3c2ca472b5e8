package server

import (
	"os"
	"runtime/debug"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/volume"
)

// etcd limits its raft log by entries, whatever their size. This file converts limits in bytes to entries, and purges
// the WAL. See docs/decisions/0017-maintenance.md#raft-log.

const (
	// snapshotBytes is the amount of log between two raft snapshots.
	snapshotBytes = 32 << 20
	// maxCatchUpBytes is the most log that stays in memory for slow followers. A memory limit lowers it.
	maxCatchUpBytes = 256 << 20
	// minSegments is the default and the minimum of max-wals: the current segment, and the complete one that shows the
	// size of recent entries.
	minSegments = 2
)

func catchUpBytes(memoryLimit int64) int64 { return min(maxCatchUpBytes, memoryLimit/8) }

// logLimits holds etcd's settings snapshot-count and snapshot-catchup-entries.
type logLimits struct{ snapshotEntries, catchUpEntries uint64 }

// lowerFor returns the limits for entries of the given average size. They never exceed l.
func (l logLimits) lowerFor(entryBytes, memoryLimit int64) logLimits {
	toEntries := func(bytes int64) uint64 { return uint64(max(1, bytes/max(1, entryBytes))) }
	return logLimits{
		snapshotEntries: min(l.snapshotEntries, toEntries(snapshotBytes)),
		catchUpEntries:  min(l.catchUpEntries, toEntries(catchUpBytes(memoryLimit))),
	}
}

// limitLog adapts etcd's limits to the size of recent entries, and deletes the segments that a snapshot has released.
func (s *Server) limitLog(configured logLimits, maxWALs uint) error {
	limits := configured
	defer func() { etcdline.SetLogLimits(s.Server, limits.snapshotEntries, limits.catchUpEntries) }()
	layout := volume.Layout(s.config.Dir)
	segments, err := volume.ListSegments(layout.WALDir())
	if err != nil || len(segments) < minSegments {
		return err
	}
	complete, current := segments[len(segments)-2], segments[len(segments)-1]
	file, err := os.Stat(complete.Path)
	if err != nil {
		return err
	}
	// Once the current segment has more entries than the complete one, entries have become smaller, and the limits rise.
	entries := max(1, int64(current.FirstIndex)-int64(complete.FirstIndex), int64(s.Server.CommittedIndex())-int64(current.FirstIndex))
	limits = configured.lowerFor(file.Size()/entries, debug.SetMemoryLimit(-1))
	if maxWALs == 0 { // unlimited, as in etcd
		return nil
	}
	return layout.PurgeSegments(segments, max(maxWALs, minSegments))
}
