package job

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// FindSuccessors returns the later timelines that have taken the place of one in dir, such as prod/demo/, the last seen first.
// exclude is that of a Selection. The timeline's own objects from after cutoff are ignored, unless that is zero.
//
// It decrypts nothing. Objects that are unreadable or not trusted do not count, and neither do directories that the store refuses
// to list. An error means that dir could not be read, or that the store had an outage.
func (r Reader) FindSuccessors(ctx context.Context, dir string, id etcd.ClusterID, exclude []string, cutoff time.Time) ([]backupformat.Successor, error) {
	inv, err := r.ReadInventory(ctx, dir)
	if err != nil {
		return nil, err
	}
	return r.findSuccessors(ctx, inv, id, exclude, cutoff)
}

func (r Reader) findSuccessors(ctx context.Context, inv *Inventory, id etcd.ClusterID, exclude []string, cutoff time.Time) ([]backupformat.Successor, error) {
	known, err := r.readSpans(ctx, inv.withoutLater(id, cutoff))
	if err != nil {
		return nil, err
	}

	related, err := r.readRelatedSpans(ctx, inv.dir, id, known)
	if err != nil {
		return nil, err
	}
	return listSuccessors(inv.dir, id, slices.Concat(known, related), exclude), nil
}

// readRelatedSpans returns the timelines of the other directories that have a successor of id, or of one of the spans of dir.
func (r Reader) readRelatedSpans(ctx context.Context, dir string, id etcd.ClusterID, own []span) (related []span, _ error) {
	ids := []etcd.ClusterID{id}
	for _, s := range own {
		ids = append(ids, s.ID)
	}

	dirs, err := r.findRelatedDirs(ctx, dir, ids)
	if err != nil {
		return nil, err
	}
	for _, other := range dirs {
		var spans []span
		inv, err := r.ReadInventory(ctx, other)
		if err == nil {
			spans, err = r.readSpans(ctx, inv)
		}
		if err := onlyOutage(ctx, err); err != nil {
			return nil, err
		}
		related = append(related, spans...)
	}
	return related, nil
}

// withoutLater returns an inventory that lacks the objects of one timeline from after a time, unless that is zero.
func (inv *Inventory) withoutLater(id etcd.ClusterID, cutoff time.Time) *Inventory {
	if cutoff.IsZero() {
		return inv
	}
	return &Inventory{
		dir:      inv.dir,
		backups:  slices.DeleteFunc(slices.Clone(inv.backups), func(c candidate) bool { return c.TimelineID() == id && c.CreatedAt.After(cutoff) }),
		Segments: inv.Segments.Filter(func(n backupformat.SegmentName) bool { return n.Timeline != id || !n.Time.After(cutoff) }),
	}
}

// readSpans returns the timelines that have a trusted backup or segment in the directory of one cluster.
func (r Reader) readSpans(ctx context.Context, inv *Inventory) (spans []span, _ error) {
	add := func(record timeline.Record, first, last time.Time, backedUp int64, segments archive.Index) {
		i := slices.IndexFunc(spans, func(s span) bool { return s.ID == record.ID })
		if i < 0 {
			i, spans = len(spans), append(spans, span{Record: record, dir: inv.dir, began: record.BeganBy(first), lastSeen: last, segments: segments})
		}
		if first.Before(spans[i].began) {
			spans[i].began = first
		}
		if last.After(spans[i].lastSeen) {
			spans[i].lastSeen = last
		}
		spans[i].backedUp = max(spans[i].backedUp, backedUp)
	}

	for _, all := range inv.Segments.Timelines() {
		record, segments, err := r.trimToTrusted(ctx, all)
		if err != nil {
			return nil, err
		}
		if len(segments) > 0 {
			// The first segments of an archiver that catches up have no time.
			first := max(0, slices.IndexFunc(segments, func(n backupformat.SegmentName) bool { return n.Time.UnixMilli() > 0 }))
			add(record, segments[first].Time, segments.End(), 0, segments)
		}
	}

	for _, c := range inv.backups {
		if c.problem == nil && c.Timeline.ID != 0 && r.Trust.checkTrusted(r.Store, c.Manifest) == nil {
			add(c.Timeline, c.CreatedAt, c.CreatedAt, c.Revision, nil)
		}
	}
	return spans, nil
}

// trimToTrusted returns the record of a timeline, and its segments up to the last one that is readable and trusted. If the
// last ones are not, only the first one can still show the timeline.
func (r Reader) trimToTrusted(ctx context.Context, segments archive.Index) (timeline.Record, archive.Index, error) {
	for refused := 1; len(segments) > 0; refused++ {
		stored, err := r.readStored(ctx, segments[len(segments)-1])
		if err == nil {
			return stored.Timeline, segments, nil
		}
		if err := onlyOutage(ctx, err); err != nil {
			return timeline.Record{}, nil, err
		}

		segments = segments[:len(segments)-1]
		if refused == maxUnusable {
			segments = segments[:min(1, len(segments))]
		}
	}
	return timeline.Record{}, nil, nil
}

// onlyOutage returns err if the same request may succeed later, and otherwise nil.
func onlyOutage(ctx context.Context, err error) error {
	if ReasonOf(err).IsOutage() {
		return err
	}
	return ctx.Err()
}

// listSuccessors returns the successors of the timeline id in dir among the known ones, the last seen first.
func listSuccessors(dir string, id etcd.ClusterID, known []span, exclude []string) (successors []backupformat.Successor) {
	own := span{Record: timeline.Record{ID: id}, dir: dir}
	if i := slices.IndexFunc(known, func(s span) bool { return s.ID == id && s.dir == dir }); i >= 0 {
		own = known[i]
	}

	// Whoever excludes a move to another name gives up what was restored there later, too.
	isGivenUpMove := func(s span) bool { return s.dir != dir && s.IsMove() && slices.Contains(exclude, s.ID.String()) }
	spans := own.successorsAmong(known, isGivenUpMove)

	for _, s := range spans {
		if !slices.Contains(exclude, s.ID.String()) {
			namespace, cluster, _ := strings.Cut(strings.TrimSuffix(s.dir, "/"), "/")
			successors = append(successors, backupformat.Successor{
				Timeline: s.ID, Namespace: namespace, Cluster: cluster, Began: s.began.UTC(), LastSeen: s.lastSeen.UTC(),
				ForkRevision: s.forkRevisionOf(own.ID, spans), Writes: s.acrossMoves(spans).countWrites(spans),
			})
		}
	}
	slices.SortFunc(successors, func(a, b backupformat.Successor) int {
		return cmp.Or(b.LastSeen.Compare(a.LastSeen), b.Began.Compare(a.Began))
	})
	return successors
}
