package archiver

import (
	"slices"
	"sort"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/lib/records"
)

// markList holds the marks that no segment has yet. Their revisions never fall, and their times rise.
type markList struct {
	list []records.Mark
	// latest is the highest time so far, in this list or in a segment.
	latest int64
	// isLastPinned keeps the last mark although the cluster stays idle, because users or roles changed then.
	isLastPinned bool
}

// add keeps only the first and the last mark of an idle period. It raises the time if the previous member's clock was ahead.
func (l *markList) add(mark records.Mark, pin bool) {
	mark.UnixMilli = max(mark.UnixMilli, l.latest+1)
	l.list = l.list[:l.countUpTo(mark.Revision)] // Marks are linearizable, so a higher revision came from a faulty member.
	if n := len(l.list); n >= 2 && l.list[n-2].Revision == mark.Revision && !l.isLastPinned {
		l.list = l.list[:n-1]
	}
	l.list, l.latest, l.isLastPinned = append(l.list, mark), mark.UnixMilli, pin
	if len(l.list) > archive.MaxMarks {
		for spacing := int64(1000); len(l.list) > archive.MaxMarks*3/4; spacing *= 2 {
			l.thin(spacing)
		}
	}
}

// thin drops each mark whose neighbours are at most spacing milliseconds apart. The ends of longer idle periods stay.
func (l *markList) thin(spacing int64) {
	kept := l.list[:1]
	for i := 1; i < len(l.list); i++ {
		if i == len(l.list)-1 || l.list[i+1].UnixMilli-kept[len(kept)-1].UnixMilli > spacing {
			kept = append(kept, l.list[i])
		}
	}
	l.list = kept
}

func (l *markList) countUpTo(revision int64) int {
	return sort.Search(len(l.list), func(i int) bool { return l.list[i].Revision > revision })
}

// take removes and returns the marks up to a revision.
func (l *markList) take(revision int64) []records.Mark {
	taken := slices.Clone(l.list[:l.countUpTo(revision)])
	l.list = slices.Delete(l.list, 0, len(taken))
	return taken
}

// dropBefore removes the marks that cannot follow the end of a segment.
func (l *markList) dropBefore(end records.Mark) {
	l.list = slices.DeleteFunc(l.list, func(m records.Mark) bool { return m.Revision < end.Revision || m.UnixMilli <= end.UnixMilli })
	l.latest = max(l.latest, end.UnixMilli)
}
