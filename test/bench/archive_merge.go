package main

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/lib/records"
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
	var encoders errgroup.Group
	encoders.SetLimit(runtime.NumCPU())
	for i := int64(0); i < segmentsPerDay && ctx.Err() == nil; i++ {
		encoders.Go(func() error { return a.writeSegment(*saved.Save.Manifest, i) })
	}
	if err := encoders.Wait(); err != nil {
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
	printNote("%d segments with %d puts of 1 KiB each, from a directory", segmentsPerDay, putsPerSegment)
	printResult("archive.day.restore.seconds", time.Since(start).Seconds(), "s", goal{})
	printResult("archive.day.restore.peak.mib", float64(result.PeakBytes)/(1<<20), "MiB", goal{})
	return nil
}

// writeSegment writes segment i after an empty base. Its time is that of the call, because none may lie in the future.
func (a *archiveBench) writeSegment(base backupformat.Manifest, i int64) error {
	now, after := time.Now().UTC().Truncate(time.Millisecond), base.Revision+i*putsPerSegment
	s := archive.Segment{Timeline: a.Timeline, Name: backupformat.SegmentName{
		Namespace: base.Cluster.Namespace, Cluster: base.Cluster.Name, Timeline: a.Timeline.ID, ScheduleUID: "u1",
		After: after, Last: after + putsPerSegment, Time: now, Puts: putsPerSegment,
	}}
	for revision := after + 1; revision <= s.Name.Last; revision++ {
		n := revision - base.Revision - 1
		value, err := proto.Marshal(&mvccpb.KeyValue{
			Key: fmt.Append(nil, "/load/", n%archiveKeys), Value: []byte(newArchiveValue()),
			CreateRevision: base.Revision + 1 + n%archiveKeys, ModRevision: revision, Version: 1 + n/archiveKeys,
		})
		if err != nil {
			return err
		}
		batch := records.Batch{After: revision - 1, Last: revision, Mark: records.Mark{Revision: revision, UnixMilli: now.UnixMilli()}}
		batch.Records.Add(records.RevisionKey(revision), value)
		s.Marks, s.Content = append(s.Marks, batch.Mark), batch.AppendTo(s.Content)
	}
	object, err := s.Encode(a.stream, a.signer)
	path := a.path(s.Name.Key())
	return cmp.Or(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, object, 0o600)) // The store would sync each file.
}
