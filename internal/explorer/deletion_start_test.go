package explorer

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/history"
)

// changeLog builds a history, oldest first. The first change has revision 1.
type changeLog struct {
	changes []history.Change
	times   []time.Time
	now     time.Time
}

func (l *changeLog) add(deleted bool, keys int, format string, i int) {
	change := history.Change{Revision: int64(len(l.changes) + 1), Deleted: deleted, Keys: int64(keys), FirstKey: fmt.Appendf(nil, format, i)}
	if keys > 1 {
		change.LastKey = fmt.Appendf(nil, format, i+keys-1)
	}
	l.now = l.now.Add(50 * time.Millisecond)
	l.changes, l.times = append(l.changes, change), append(l.times, l.now)
}

func (l *changeLog) put(format string, i int)    { l.add(false, 1, format, i) }
func (l *changeLog) delete(format string, i int) { l.add(true, 1, format, i) }

func (l *changeLog) repeat(count int, change func(string, int), format string) {
	for i := range count {
		change(format, i)
	}
}

func TestDeletionStart(t *testing.T) {
	const orders, logs = "/orders/%d", "/logs/%d"
	// The moment is the revision before the last change.
	for name, test := range map[string]struct {
		write func(*changeLog)
		want  DeletionStart
	}{
		"key by key, right after a large deletion": {func(l *changeLog) {
			l.add(true, 12_000, logs, 0)
			l.repeat(100, l.delete, orders)
		}, DeletionStart{Best: 1, Earliest: 1, Keys: 99}},

		"key by key, between other writes": {func(l *changeLog) {
			for i := range 50 {
				l.repeat(3, l.put, fmt.Sprint("/logs/", i, "-%d"))
				l.put(orders, 999)
				l.delete(orders, i)
			}
		}, DeletionStart{Best: 4, Earliest: 4, Keys: 49}},

		"folder by folder": {func(l *changeLog) {
			l.put(orders, 0)
			l.add(true, 30, "/a/%d", 0)
			l.add(true, 200, "/b/%d", 0)
			l.add(true, 500, "/c/%d", 0)
		}, DeletionStart{Best: 1, Earliest: 1, Keys: 230}},

		"after a pause": {func(l *changeLog) {
			l.repeat(20, l.delete, orders)
			l.now = l.now.Add(time.Minute)
			l.repeat(20, l.delete, orders)
		}, DeletionStart{Best: 20, Earliest: 20, Keys: 19}},

		"after a routine deletion": {func(l *changeLog) {
			l.delete(logs, 0)
			l.add(true, 340, orders, 0)
		}, DeletionStart{Best: 1, Earliest: 1}},

		"of keys that were written again after an earlier one": {func(l *changeLog) {
			l.add(true, 500, orders, 0)
			l.repeat(50, l.put, orders)
			l.add(true, 50, orders, 0)
		}, DeletionStart{Best: 51, Earliest: 0, Keys: 500}},

		"that a restore has discarded": {func(l *changeLog) {
			l.put(orders, 0)
			l.repeat(3, l.delete, orders)
			for i := 1; i < len(l.changes); i++ {
				l.changes[i].Discarded = true
			}
		}, DeletionStart{Best: 3, Earliest: 3}},

		"beside a queue": {func(l *changeLog) {
			for i := range 4000 {
				l.put("/jobs/%d", i)
				l.delete("/jobs/%d", i)
			}
			l.add(true, 340, orders, 0)
		}, DeletionStart{Best: 8000, Earliest: 8000}},
	} {
		t.Run(name, func(t *testing.T) {
			l := changeLog{now: time.Unix(1, 0)}
			test.write(&l)

			search := newDeletionSearch(int64(len(l.changes)-1), "")
			for i, change := range slices.Backward(l.changes) {
				if !search.add(change, l.times[i]) {
					break
				}
			}
			if search.DeletionStart != test.want {
				t.Errorf("got %+v, want %+v", search.DeletionStart, test.want)
			}
		})
	}
}
