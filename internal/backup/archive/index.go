package archive

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// MaxMarkDistance is the longest time between two marks for which a write between them gets the time of the second.
const MaxMarkDistance = 10 * time.Second

// Index lists segments in the order of backupformat.SegmentName.Compare. Names are not authenticated until a segment is read.
type Index []backupformat.SegmentName

// Filter returns a new Index with the segments for which keep is true.
func (x Index) Filter(keep func(backupformat.SegmentName) bool) (kept Index) {
	for _, n := range x {
		if keep(n) {
			kept = append(kept, n)
		}
	}
	return kept
}

// OfTimeline returns the segments of one timeline.
func (x Index) OfTimeline(id etcd.ClusterID) Index {
	return x.Filter(func(n backupformat.SegmentName) bool { return n.Timeline == id })
}

// Timelines splits the index wherever another timeline begins.
func (x Index) Timelines() (parts []Index) {
	for len(x) > 0 {
		length := slices.IndexFunc(x, func(n backupformat.SegmentName) bool { return n.Timeline != x[0].Timeline })
		if length < 0 {
			length = len(x)
		}
		parts, x = append(parts, slices.Clip(x[:length])), x[length:]
	}
	return parts
}

// Runs splits the index wherever a revision is missing, or another timeline begins.
func (x Index) Runs() (runs []Index) {
	for len(x) > 0 {
		length, reached := 1, x[0].Last
		for ; length < len(x) && x[length].Timeline == x[0].Timeline && x[length].After <= reached; length++ {
			reached = max(reached, x[length].Last)
		}
		runs, x = append(runs, slices.Clip(x[:length])), x[length:]
	}
	return runs
}

// LastRevision returns the highest revision, or 0 without segments.
func (x Index) LastRevision() (last int64) {
	for _, n := range x {
		last = max(last, n.Last)
	}
	return last
}

// End returns the time of the latest mark, or the zero time without segments.
func (x Index) End() (end time.Time) {
	for _, n := range x {
		if n.Time.After(end) {
			end = n.Time
		}
	}
	return end
}

// Follows reports whether a segment may add to a backup. A segment without later records can still change users and roles.
func Follows(n backupformat.SegmentName, base backupformat.Manifest) bool {
	return n.Timeline == base.Timeline.ID && (n.Last > base.Revision || n.Last == base.Revision && !n.Time.Before(base.CreatedAt))
}

// Continue returns the segments that can be merged into a backup, and those beyond the first gap. Both lists end before
// the first segment that follows the backup and is named in exclude.
func (x Index) Continue(base backupformat.Manifest, exclude []string) (connected, beyondGap Index) {
	later := x.Filter(func(n backupformat.SegmentName) bool { return Follows(n, base) })
	if i := slices.IndexFunc(later, func(n backupformat.SegmentName) bool { return len(exclude) > 0 && slices.Contains(exclude, n.Base()) }); i >= 0 {
		later = later[:i]
	}
	if len(later) > 0 && later[0].After <= base.Revision {
		connected = later.Runs()[0]
	}
	return connected, later[len(connected):]
}

// CheckLink returns a *SegmentError if the index lacks the segment with the key previous, which the named one continues.
// Runs cannot show that, because a change of users or roles has no revision. A predecessor from before the base is not needed.
func (x Index) CheckLink(name backupformat.SegmentName, previous string, base backupformat.Manifest) error {
	n, isLinked := backupformat.ParseSegmentKey(previous)
	if _, found := slices.BinarySearchFunc(x, n, backupformat.SegmentName.Compare); found || !isLinked || !Follows(n, base) {
		return nil
	}
	return &SegmentError{name, backupformat.NotArchived.Errorf("the segment before it, %s, is missing, and may have changed users or roles", n.Base())}
}

// Periods returns the periods that can be restored, by the name of the backup with which each begins.
func (x Index) Periods(backups []backupformat.Manifest) map[backupformat.Name]backupformat.Period {
	oldestFirst := slices.SortedFunc(slices.Values(backups), func(a, b backupformat.Manifest) int { return a.CreatedAt.Compare(b.CreatedAt) })
	periods := map[backupformat.Name]backupformat.Period{}
	for _, run := range x.Runs() {
		last := run.LastRevision()
		i := slices.IndexFunc(oldestFirst, func(m backupformat.Manifest) bool {
			return m.Timeline.ID == run[0].Timeline && run[0].After <= m.Revision && m.Revision <= last
		})
		if i >= 0 {
			periods[oldestFirst[i].Name] = PeriodOf(oldestFirst[i], run)
		}
	}
	return periods
}

// PeriodOf returns the period of a backup and the segments that continue it, of which there may be none. It begins at the
// next whole second, so that its printed time selects the backup.
func PeriodOf(base backupformat.Manifest, segments Index) backupformat.Period {
	from := base.CreatedAt.Add(time.Second - 1).Truncate(time.Second)
	p := backupformat.Period{From: from, To: from, FirstRevision: base.Revision, LastRevision: max(base.Revision, segments.LastRevision())}
	if end := segments.End(); end.After(from) {
		p.To = end
	}
	return p
}
