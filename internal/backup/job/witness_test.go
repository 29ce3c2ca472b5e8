package job

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// witness asks without any key that decrypts, and fails the test if the store is changed.
func (h *history) witness(st Store, q backupformat.Witness) (backupformat.Testimony, error) {
	guarded := &faultyStore{Store: st, beforeWrite: func(call, key string) error { h.t.Errorf("unexpected %s of %s", call, key); return nil }}
	return Reader{Store: guarded, Trust: h.selector.Trust}.Witness(h.t.Context(), "prod/demo/", q)
}

// withOtherSigner returns a writer to the same store whose key the store does not trust.
func (a archived) withOtherSigner() archived {
	other := *a.history
	other.signer, a.history = backupformat.JobKey("other"), &other
	return a
}

// TestWitnessRevision begins each case with a backup at revision 10, and an archive up to revision 30.
func TestWitnessRevision(t *testing.T) {
	type question = backupformat.Witness
	for name, c := range map[string]struct {
		happen func(archived, *question)
		want   int64
	}{
		"the end of the archive": {func(archived, *question) {}, 30},
		"a later backup":         {func(a archived, _ *question) { a.saveBase(40, 1, 40) }, 40},
		"a segment beyond a gap": {func(a archived, _ *question) { a.putSegments(50, 60) }, 60},
		"an unknown timeline":    {func(_ archived, q *question) { q.Timeline = 0xff }, 0},
		"another timeline": {func(a archived, _ *question) {
			a.timeline = timeline.Origin{}.Begin(0xb2, 0)
			a.saveBase(40, 1, 40)
			a.putSegments(40, 50)
		}, 30},
		"another cluster": {func(a archived, _ *question) {
			segment := a.newSegment(30, 40, 40)
			segment.Name.Cluster = "demo-two"
			a.putSegment(segment)
		}, 30},

		"a mere name": {func(a archived, _ *question) { a.put(1, a.newSegment(30, 99, 99).Name.Key(), []byte("x")) }, 30},
		"a renamed segment": {func(a archived, _ *question) {
			a.put(1, a.newSegment(30, 99, 99).Name.Key(), a.putSegment(a.newSegment(20, 30, 30)))
		}, 30},
		"a broken manifest":    {func(a archived, _ *question) { a.put(1, "prod/demo/b99.json", []byte("{")) }, 30},
		"an untrusted backup":  {func(a archived, _ *question) { a.withOtherSigner().saveBase(40, 1, 40) }, 30},
		"an untrusted segment": {func(a archived, _ *question) { a.withOtherSigner().putSegments(30, 40) }, 30},

		"an excluded backup": {func(a archived, q *question) { q.Exclude = []string{a.saveBase(40, 1, 40).Name.Base()} }, 30},
		"an excluded segment ends the archive": {func(a archived, q *question) {
			a.putSegments(30, 40, 50)
			q.Exclude = []string{a.newSegment(30, 40, 40).Name.Base()}
		}, 30},
		"a backup after an excluded segment": {func(a archived, q *question) {
			a.putSegments(30, 40, 50, 60)
			a.saveBase(45, 1, 45)
			q.Exclude = []string{a.newSegment(30, 40, 40).Name.Base()}
		}, 60},
		"its own timeline is excluded": {func(a archived, q *question) { q.Exclude = []string{a.timeline.ID.String()} }, 30},

		"writes after the cutoff": {func(a archived, q *question) { a.saveBase(40, 1, 40); q.Before = atSecond(25) }, 20},
		"a backup that ends after the cutoff": {func(a archived, q *question) {
			q.Before = a.saveBase(40, 1, 40).CreatedAt.Add(time.Millisecond)
		}, 30},
		"an archiver that catches up after the cutoff": {func(a archived, q *question) {
			for _, revisions := range [][3]int64{{30, 40, 30}, {50, 60, 5}} { // The predecessor of the second has expired.
				segment := a.newSegment(revisions[0], revisions[1], revisions[2])
				segment.Marks = nil
				a.putSegment(segment)
			}
			q.Before = atSecond(31)
		}, 30},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArchived(t)
			a.saveBase(10, 1, 10)
			a.putSegments(10, 20, 30)
			q := question{Timeline: a.timeline.ID}
			c.happen(a, &q)

			if got, err := a.witness(a.st, q); err != nil || got.Revision != c.want {
				t.Errorf("got revision %d and the error %v, want %d", got.Revision, err, c.want)
			}
		})
	}
}

// TestWitnessReadsFewSegments verifies the cost and the result for a long archive, also below a long run of untrusted segments.
func TestWitnessReadsFewSegments(t *testing.T) {
	const length = 160
	a := newArchived(t)
	for _, c := range []struct {
		writer       archived
		first        int64
		mostRequests int64
	}{{a, 1, 10}, {a.withOtherSigner(), 1 + length, length / 2}} {
		for revision := c.first; revision < c.first+length; revision++ {
			c.writer.putSegments(revision, revision+1)
		}

		counted := &scopedStore{Store: a.st}
		got, err := a.witness(counted, backupformat.Witness{Timeline: a.timeline.ID})
		if requests := counted.requests.Load(); err != nil || got.Revision != 1+length || requests > c.mostRequests {
			t.Errorf("got revision %d after %d requests, and the error %v", got.Revision, requests, err)
		}
	}
}

func TestWitnessSuccessor(t *testing.T) {
	a := newHistory(t).startSite("prod/demo/", 1).run(1)
	b := a.bootstrapAt(2, 2, a.dir).run(3)
	onlyBackup := b.bootstrapAt(4, 3, a.dir).backUp(5).Name.Base()

	for _, c := range []struct {
		exclude []string
		want    string
	}{{nil, "3"}, {[]string{"3"}, "2"}, {[]string{onlyBackup}, "2"}, {[]string{"2", "3"}, ""}} {
		answer, err := a.witness(a.st, backupformat.Witness{Timeline: 1, Exclude: c.exclude})
		must(t, err)

		got := ""
		if answer.Successor != nil {
			got = answer.Successor.Timeline.String()
		}
		if got != c.want || answer.Revision != a.revision() {
			t.Errorf("without %q: got the successor %q and revision %d, want %q", c.exclude, got, answer.Revision, c.want)
		}
	}
}

// TestUnsignedEvidence verifies that another tenant cannot stop a cluster whose store demands no signature, and that its recovery still asks.
func TestUnsignedEvidence(t *testing.T) {
	for name, c := range map[string]struct {
		dir                     string
		isSigned                bool
		exclude                 []string
		wantStop, wantsUnproven bool
	}{
		"unsigned, in another directory": {dir: "other/demo/", wantsUnproven: true},
		"unsigned, and excluded":         {dir: "other/demo/", exclude: []string{"2"}},
		"unsigned, in its own directory": {dir: "prod/demo/", wantStop: true},
		"signed, in another directory":   {dir: "other/demo/", isSigned: true, wantStop: true},
	} {
		t.Run(name, func(t *testing.T) {
			a := newHistory(t).startSite("prod/demo/", 1).run(1)
			a.moveTo(2, c.dir).run(2)
			if !c.isSigned {
				a.selector.Trust.SignedBy = nil
			}

			answer, err := a.witness(a.st, backupformat.Witness{Timeline: 1, Exclude: c.exclude})
			must(t, err)
			if (answer.Successor != nil) != c.wantStop || (answer.Unproven != nil) != c.wantsUnproven {
				t.Errorf("got the successor %+v, and the unproven one %+v", answer.Successor, answer.Unproven)
			}
			if found := a.successors(a.st, time.Time{}); len(found) != 1 {
				t.Errorf("a recovery finds the successors %+v", found)
			}
		})
	}
}

// TestWitnessAfterUndoneMove verifies that the exclusion of a move also gives up the timelines that it has had since.
func TestWitnessAfterUndoneMove(t *testing.T) {
	a := newHistory(t).startSite("prod/demo/", 1).run(1)
	moved := a.moveTo(2, "other/demo/").run(2)
	moved.restoreAt(3, 3, moved).run(4)

	answer, err := a.witness(a.st, backupformat.Witness{Timeline: 1})
	must(t, err)
	if s := answer.Successor; s == nil || s.Timeline != 3 || s.Writes != 8 {
		t.Errorf("got the successor %+v, want timeline 3 with its four writes and those of timeline 2", s)
	}

	answer, err = a.witness(a.st, backupformat.Witness{Timeline: 1, Exclude: []string{"2"}})
	if err != nil || answer.Successor != nil {
		t.Errorf("after the exclusion, got the successor %+v and the error %v", answer.Successor, err)
	}
}

// refusingStore fails to return the objects whose keys contain a text.
type refusingStore struct {
	Store
	text   string
	reason backupformat.Reason
}

func (s refusingStore) Get(ctx context.Context, key string) (io.ReadCloser, store.Object, error) {
	if strings.Contains(key, s.text) {
		return nil, store.Object{}, s.reason.Errorf("no answer")
	}
	return s.Store.Get(ctx, key)
}

func (s refusingStore) GetBytes(ctx context.Context, key string, limit int64) ([]byte, error) {
	if strings.Contains(key, s.text) {
		return nil, s.reason.Errorf("no answer")
	}
	return s.Store.GetBytes(ctx, key, limit)
}

// TestWitnessOfFailingStore verifies that a store that fails in part gives no lower answer.
func TestWitnessOfFailingStore(t *testing.T) {
	a := newArchived(t)
	a.saveBase(10, 1, 10)
	a.saveBase(15, 1, 15)
	a.putSegments(10, 20, 30)

	for _, st := range []refusingStore{
		{a.st, "/b15", backupformat.Unreachable}, {a.st, "/20-30.", backupformat.Unreachable}, {a.st, ".seg", backupformat.AccessDenied},
	} {
		_, err := a.witness(st, backupformat.Witness{Timeline: a.timeline.ID})
		assertReason(t, err, st.reason)
	}
}
