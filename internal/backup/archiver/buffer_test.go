package archiver

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/lib/records"
)

func TestMarks(t *testing.T) {
	type marks = [][2]int64 // revision and time
	const authChangesAt = 99
	for name, c := range map[string]struct{ added, want marks }{
		"idle periods keep their ends": {marks{{1, 10}, {1, 20}, {1, 30}, {2, 40}, {2, 50}, {2, 60}}, marks{{1, 10}, {1, 30}, {2, 40}, {2, 60}}},
		"a change of users is kept":    {marks{{1, 10}, {1, authChangesAt}, {1, 110}, {1, 120}}, marks{{1, 10}, {1, authChangesAt}, {1, 120}}},
		"the next clock is behind":     {marks{{1, 50}, {2, 20}, {3, 60}}, marks{{1, 50}, {2, 51}, {3, 60}}},
		"a false revision":             {marks{{1, 10}, {1000, 20}, {2, 30}}, marks{{1, 10}, {2, 30}}},
	} {
		var l markList
		for _, m := range c.added {
			l.add(records.Mark{Revision: m[0], UnixMilli: m[1]}, m[1] == authChangesAt)
		}
		if !slices.EqualFunc(l.list, c.want, func(m records.Mark, want [2]int64) bool { return [2]int64{m.Revision, m.UnixMilli} == want }) {
			t.Errorf("%s: got %v, want %v", name, l.list, c.want)
		}
	}
}

// TestMarksOfALongOutage verifies that every time of eight busy hours can be restored, which needs a mark every ten seconds.
func TestMarksOfALongOutage(t *testing.T) {
	var l markList
	const polls = int64(8 * time.Hour / pollInterval)
	for i := range polls {
		if l.add(records.Mark{Revision: i + 1, UnixMilli: i * pollInterval.Milliseconds()}, false); len(l.list) > archive.MaxMarks {
			t.Fatalf("%d marks", len(l.list))
		}
	}
	var previous records.Mark
	for _, mark := range l.list {
		if mark.UnixMilli-previous.UnixMilli > 10_000 {
			t.Fatalf("no mark between %v and %v", previous, mark)
		}
		previous = mark
	}
	if previous.Revision != polls {
		t.Errorf("the last mark is %v", previous)
	}
}

func TestSegmentsAreDue(t *testing.T) {
	var b buffer
	b.resume(position{}, 0)
	var cuts []int64
	revision := int64(1)
	for second := int64(1); second < 170; second++ {
		now, batch := time.Unix(second, 0), records.Batch{After: revision}
		switch second {
		case 1, 100:
			batch.Auth[0].Add([]byte("authRevision"), []byte{byte(second)})
		case 70, 71, 72:
			revision++
			batch.Records.Add(records.RevisionKey(revision), []byte("\x0a\x01k"))
		}
		batch.Last, batch.Mark = revision, records.Mark{Revision: revision, UnixMilli: now.UnixMilli()}
		b.marks.add(batch.Mark, batch.HasAuth())
		if b.add(batch, now); b.isDue(5*time.Second, now) {
			segment, _ := b.cut(now)
			cuts = append(cuts, segment.Name.Time.Unix())
		}
	}
	if want := []int64{1, 61, 70, 75, 100, 160}; !slices.Equal(cuts, want) {
		t.Errorf("segments at the seconds %v, want %v", cuts, want)
	}
}
