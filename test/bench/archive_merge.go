package main

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"golang.org/x/time/rate"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/test/realarchive"
)

// segmentsPerDay is the number at the default interval.
const segmentsPerDay, putsPerSegment = 17_280, 10

// measureMerge compares a merge of the store's segments, without their download, with the highest put rate of the member.
func (a *archiveBench) measureMerge(ctx context.Context, base backupformat.Manifest) error {
	spool, err := archive.NewSpool(a.dir)
	if err != nil {
		return err
	}
	defer func() { _ = spool.Close() }()
	index, err := job.ListSegments(ctx, a.reader.Store, backupformat.ArchiveRoot)
	fetchErr := realarchive.Fetch(ctx, a.reader, backupformat.Selection{Name: base.Name}, a.path("base.db"))
	if err := cmp.Or(err, fetchErr, a.reader.Visit(ctx, index, spool.Add)); err != nil {
		return err
	}
	start := time.Now()
	merged, err := archive.Merge(ctx, a.path("base.db"), spool, a.path("merged.db"), archive.Target{Revision: index.LastRevision()})
	took := time.Since(start)
	live, writeErr := a.writeFor(ctx, archiveShortDuration, rate.Inf)
	if err := cmp.Or(err, writeErr); err != nil {
		return err
	}
	liveRate := math.Round(float64(len(live.latencies)) / archiveShortDuration.Seconds())
	printNote("%d records of %d keys were merged; the member takes at most %.0f puts/s", merged.Revision-base.Revision, archiveKeys, liveRate)
	printResult("archive.merge.records.per.s", math.Round(float64(merged.Revision-base.Revision)/took.Seconds()), "", atLeast(5*liveRate))
	return nil
}

// measureRestoreOfADay lets cmd/backup list, verify, decrypt and merge generated segments.
func (a *archiveBench) measureRestoreOfADay(ctx context.Context) error {
	saved, err := a.runBackupCommand(ctx, a.NewSaveRequest())
	if err != nil {
		return err
	}
	day := generatedArchive{storeKeys: a.storeKeys, dir: a.dir, base: *saved.Save.Manifest, puts: putsPerSegment, newValue: newArchiveValue}
	if err := day.write(ctx, 0, segmentsPerDay); err != nil {
		return err
	}
	start := time.Now()
	result, err := a.runBackupCommand(ctx, a.NewReadRequest())
	if err != nil {
		return err
	}
	if result.Fetch.Point == nil || result.Fetch.Point.Segments != segmentsPerDay {
		return fmt.Errorf("the restore has reached %+v", result.Fetch.Point)
	}
	printNote("%d segments with %d puts of 1 KiB each", segmentsPerDay, putsPerSegment)
	printResult("archive.day.restore.seconds", time.Since(start).Seconds(), "s", goal{})
	printResult("archive.day.restore.peak.mib", float64(result.PeakBytes)/(1<<20), "MiB", atMost(128))
	return nil
}
