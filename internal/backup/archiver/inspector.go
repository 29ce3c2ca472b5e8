package archiver

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// otherTimelineMemory is how long a write of another timeline is reported. It covers the pauses of an idle cluster.
const otherTimelineMemory = 2 * idleInterval

// inspector checks that the archive has a base and the segments after it, and that no other timeline writes under the cluster's name.
// It reads each manifest once, and lists the segments of another timeline once.
type inspector struct {
	session
	// startedAt is later than every write of a timeline that this one has replaced.
	startedAt time.Time
	// manifests has those of the last listing, by key and time. An unreadable one is zero.
	manifests map[string]backupformat.Manifest
	// newestBase is the time of the newest backup so far. Retention may have deleted the segments that continue an older one.
	newestBase time.Time
	// ends has the highest revision and time of each other timeline, by its directory.
	ends   map[string]backupformat.SegmentName
	census census
}

func (i *inspector) run(ctx context.Context) {
	defer i.closeStore()
	i.startedAt, i.ends = time.Now().Add(maxSkew), map[string]backupformat.SegmentName{}
	for ctx.Err() == nil {
		i.retry(ctx, func(keys Keys) error { return i.inspect(ctx, keys) })

		select {
		case <-ctx.Done():
		case <-i.writesStopped:
		case <-time.After(cmp.Or(i.InspectInterval, memberapi.ArchiveInspectInterval)):
		}
	}
}

func (i *inspector) inspect(ctx context.Context, keys Keys) error {
	if err := cmp.Or(i.readManifests(ctx), i.followOtherTimelines(ctx)); err != nil {
		return err
	}
	var base backupformat.Manifest
	var other etcd.ClusterID
	noteWrite := func(id etcd.ClusterID, at time.Time) {
		if id != i.Timeline.ID && at.After(i.startedAt) && time.Since(at).Abs() < otherTimelineMemory {
			other = max(other, id)
		}
	}
	for _, end := range i.ends {
		noteWrite(end.Timeline, end.Time)
	}
	for _, m := range i.manifests {
		if noteWrite(m.Timeline.ID, m.CreatedAt.Add(m.Duration())); m.Timeline.ID == i.Timeline.ID && m.CreatedAt.After(base.CreatedAt) {
			base = m
		}
	}
	hasBase := base.Name != "" && !base.CreatedAt.Before(i.newestBase)
	if hasBase {
		_, err := job.Reader{Store: i.opened, Trust: keys.Trust}.Find(ctx, backupformat.Selection{Name: base.Name})
		if job.ReasonOf(err).IsOutage() {
			return err
		}
		if hasBase = err == nil; hasBase {
			i.newestBase = base.CreatedAt
		}
	}
	if hasBase {
		if err := i.countSegments(ctx, base); err != nil {
			return err
		}
	}
	i.withLock(func() {
		i.status.LacksBase, i.status.OtherTimeline = !hasBase || base.Revision < i.status.CompleteAfter || archive.Follows(i.lost, base), other
	})
	return nil
}

func (i *inspector) readManifests(ctx context.Context) error {
	var listed []store.Object
	err := i.opened.List(ctx, path.Join(i.Namespace, i.Cluster)+"/", func(o store.Object) bool {
		if backupformat.ParseObject(o.Key).Kind == backupformat.KindManifest {
			listed = append(listed, o)
		}
		return true
	})
	if err != nil {
		return err
	}
	manifests := map[string]backupformat.Manifest{}
	for _, o := range listed {
		version := fmt.Sprint(o.Key, o.ModTime.UnixNano())
		m, isKnown := i.manifests[version]
		if !isKnown {
			if m, err = job.ReadManifest(ctx, i.opened, backupformat.ParseObject(o.Key).Name); job.ReasonOf(err).IsOutage() {
				return err
			}
			delete(i.ends, i.directoryOf(m.Timeline.ID)) // That timeline may have continued after a gap.
		}
		manifests[version] = m
	}
	i.manifests = manifests
	return nil
}

// followOtherTimelines updates ends. The name of a timeline's next segment begins with its last revision.
func (i *inspector) followOtherTimelines(ctx context.Context) error {
	directories, err := i.opened.ListDirectories(ctx, backupformat.ArchiveDir(i.Namespace, i.Cluster))
	if err != nil {
		return err
	}
	for _, directory := range slices.DeleteFunc(directories, func(d string) bool { return d == i.directoryOf(i.Timeline.ID) }) {
		for end, previous := i.ends[directory], int64(-1); end.Last > previous; i.ends[directory] = end {
			prefix := directory
			if previous = end.Last; previous > 0 {
				prefix += fmt.Sprint(previous, "-")
			}
			index, err := job.ListSegments(ctx, i.opened, prefix)
			if err != nil {
				return err
			}
			if len(index) > 0 {
				end = backupformat.SegmentName{Timeline: index[0].Timeline, Last: index.LastRevision(), Time: index.End()}
			}
		}
	}
	return nil
}
