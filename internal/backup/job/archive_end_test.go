package job

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// longArchive lists further segments that have no content, and counts the requests that a cloud store would need for its listings.
type longArchive struct {
	Store
	keys  []string
	pages atomic.Int64
}

// addNames adds a segment of a's timeline for each step from one revision to another.
func (s *longArchive) addNames(a archived, from, to, step int64) {
	name := a.newSegment(0, 0, 0).Name
	for ; from < to; from += step {
		name.After, name.Last, name.Puts = from, min(from+step, to), 1
		s.keys = append(s.keys, name.Key())
	}
	slices.Sort(s.keys)
}

func (s *longArchive) List(ctx context.Context, prefix string, yield func(store.Object) bool) error {
	var objects []store.Object
	err := s.Store.List(ctx, prefix, func(o store.Object) bool { objects = append(objects, o); return true })
	for _, key := range s.keys {
		if strings.HasPrefix(key, prefix) {
			objects = append(objects, store.Object{Key: key})
		}
	}

	s.pages.Add(1)
	for i, o := range objects {
		if i > 0 && i%1000 == 0 {
			s.pages.Add(1)
		}
		if !yield(o) {
			break
		}
	}
	return err
}

// TestWitnessOfLongArchive verifies that the members' revision changes only the cost of the answer. Each archive begins at revision 1.
func TestWitnessOfLongArchive(t *testing.T) {
	const step, few, all = 50, 15, 100
	for name, c := range map[string]struct {
		end, members, mostPages int64
		happen                  func(archived, *longArchive)
	}{
		"the members are at the end":            {end: 1_234_567, members: 1_234_567, mostPages: few},
		"the members are seconds ahead":         {end: 1_234_567, members: 1_234_700, mostPages: few},
		"the members have one more digit":       {end: 999_990, members: 1_000_020, mostPages: few},
		"the members are behind":                {end: 1_234_567, members: 1_222_222, mostPages: few},
		"the members are behind by a digit":     {end: 1_000_900, members: 999_000, mostPages: few},
		"the members are from the first minute": {end: 1_234_567, members: 20, mostPages: all},
		"the members are in a gap": {1_234_567, 1_250_000, all, func(a archived, _ *longArchive) {
			a.putSegments(1_300_000, 1_300_010)
		}},
		"the last segment is not trusted": {1_234_567, 1_234_567, all, func(a archived, _ *longArchive) {
			a.withOtherSigner().putSegments(1_234_567, 1_234_570)
		}},
		"a mere name leads far away": {1_234_567, 1_234_567, all, func(a archived, st *longArchive) {
			st.addNames(a, 1_234_567, 1<<62, 1<<62)
		}},
		"another site has taken over": {1_234_567, 1_234_567, few, func(a archived, _ *longArchive) {
			a.timeline = timeline.Origin{}.Begin(0xb2, 0)
			a.putSegment(a.newSegment(1, 2, 2_000_000))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArchived(t)
			st := &longArchive{Store: a.st}
			st.addNames(a, 1, c.end-10, step)
			a.putSegments(c.end-10, c.end)
			if c.happen != nil {
				c.happen(a, st)
			}
			want, err := a.witness(st, backupformat.Witness{Timeline: a.timeline.ID})
			must(t, err)
			if fullPages := st.pages.Swap(0); want.Revision < c.end || fullPages <= few || (want.Successor != nil) != strings.Contains(name, "site") {
				t.Fatalf("the whole listing has %d pages, and the answer %+v", fullPages, want)
			}

			got, err := a.witness(st, backupformat.Witness{Timeline: a.timeline.ID, Revision: c.members})
			must(t, err)
			if got.Revision != want.Revision || (got.Successor == nil) != (want.Successor == nil) || st.pages.Load() > c.mostPages {
				t.Errorf("got %+v after %d pages, want %+v", got, st.pages.Load(), want)
			}
		})
	}
}

// TestWitnessOfUnevenArchive uses revisions as large as those of a fork.
func TestWitnessOfUnevenArchive(t *testing.T) {
	const start = 1_800_000_000_000_000
	ask := func(a archived, st *longArchive, members, end, mostPages int64) {
		t.Helper()
		last := a.newSegment(0, 0, 50_000)
		last.Name.After, last.Name.Last, last.Marks[0].Revision, last.Content = end, end, end, nil
		a.putSegment(last)

		got, err := a.witness(st, backupformat.Witness{Timeline: a.timeline.ID, Revision: members})
		if err != nil || got.Revision != end || st.pages.Load() > mostPages {
			t.Errorf("got %+v after %d pages, and the error %v", got, st.pages.Load(), err)
		}
	}

	busy := newArchived(t)
	st := &longArchive{Store: busy.st}
	st.addNames(busy, start, start+400_000_000, 20_000)
	ask(busy, st, start+399_912_345, start+400_000_000, 18)

	idle := newArchived(t)
	st = &longArchive{Store: idle.st}
	for name, second := idle.newSegment(0, 0, 0).Name, int64(0); second < 5000; second++ {
		name.After, name.Last, name.Time = start, start, atSecond(second)
		st.keys = append(st.keys, name.Key())
	}
	ask(idle, st, start, start, 12)
}

// TestWitnessSkipsFormerArchive verifies that the archive from before a restore is not listed.
func TestWitnessSkipsFormerArchive(t *testing.T) {
	a := newArchived(t)
	st := &longArchive{Store: a.st}
	st.addNames(a, 1, 20_000, 1)
	a.putSegments(20_000, 20_001)
	a.timeline = timeline.Origin{Replaces: a.timeline.WithSuperseded()}.Begin(0xb2, 0)
	a.putSegment(a.newSegment(1, 5, 30_000))

	got, err := a.witness(st, backupformat.Witness{Timeline: 0xb2, Revision: 5})
	if err != nil || got != (backupformat.Testimony{Revision: 5}) || st.pages.Load() > 5 {
		t.Errorf("got %+v after %d pages, and the error %v", got, st.pages.Load(), err)
	}
}
