package job

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/lib/timeline"
)

func TestArchiveTargets(t *testing.T) {
	a := newArchived(t)
	a.saveBase(3, 2, 3)
	if a.wantRevision(a.at(atSecond(9)), 3).Point != nil {
		t.Error("a backup without an archive claims a later moment")
	}
	a.saveBase(20, 2, 22)
	a.putSegments(15, 21)
	a.wantRevision(a.selector, 22)
	a.putSegments(21, 25, 30)
	a.putSegments(23, 27) // from a second archiver
	a.putSegments(50, 55, 60)
	a.wantRefusal(a.selector, backupformat.NotArchived, 30)
	a.saveBase(52, 52, 52)
	a.wantRevision(a.selector, 60)
	for _, revision := range []int64{20, 21, 25, 26, 29, 52, 57} {
		a.wantRevision(a.revision(revision), revision)
		a.wantRevision(a.at(atSecond(revision).Add(999*time.Millisecond)), revision)
	}
	for target, nearest := range map[int64][]int64{2: {3}, 9: {3, 20}, 31: {30, 52}, 51: {30, 52}, 61: {60}, 1e9: {60}} {
		a.wantRefusal(a.revision(target), backupformat.NotArchived, nearest...)
		a.wantRefusal(a.at(atSecond(target)), backupformat.NotArchived, nearest...)
	}

	caughtUp := a.newSegment(60, 90, 200)
	caughtUp.Marks = caughtUp.Marks[29:]
	a.putSegment(caughtUp)
	a.wantRefusal(a.at(atSecond(70)), backupformat.NotArchived, 60, 90)
	a.wantRevision(a.revision(70), 70)
	if got := a.wantRevision(a.at(atSecond(150)), 90).Point.Time; !got.Equal(atSecond(150)) {
		t.Errorf("an idle cluster was restored to %s", got)
	}
	a.saveBase(80, 83, 85)
	a.wantRefusal(a.revision(81), backupformat.NotArchived, 81)
}

// TestArchiveMergeIsRepeated covers the two Jobs of an in-place restore, between which the archive grows.
func TestArchiveMergeIsRepeated(t *testing.T) {
	a := newArchived(t)
	base := a.saveBase(10, 2, 10)
	a.putSegment(a.newSegment(10, 10, 11))
	repeat := func(f FetchResult) testSelection {
		s := byName(base.Name).withTrust(a.selector.Trust).withSHA256(f.Plain.SHA256)
		s.Point = f.Point
		return s
	}
	idle := a.wantRevision(a.selector, 10)
	if idle.Plain != base.Plain {
		t.Error("a backup without later records was rewritten")
	}
	a.putSegments(10, 15, 20)
	verified := a.wantRevision(a.selector, 20)
	a.putSegments(20, 25)
	a.wantRevision(repeat(idle), 10)
	a.wantRevision(repeat(verified), 20)
	a.wantRevision(byName(base.Name), 10)

	a.value = "replaced"
	a.putSegments(15, 20)
	a.wantRefusal(repeat(verified), backupformat.NotTrusted)
	must(t, a.st.Delete(t.Context(), a.newSegment(10, 15, 15).Name.Key()))
	a.wantRefusal(repeat(verified), backupformat.NotArchived)
}

func TestArchiveChangeOfUsersHasATime(t *testing.T) {
	a := newArchived(t)
	a.saveBase(10, 2, 10)
	segment, batch := a.newSegment(10, 10, 60), records.Batch{After: 10, Last: 10, Mark: records.Mark{Revision: 10, UnixMilli: atSecond(30).UnixMilli()}}
	batch.Auth[0].Add([]byte("authRevision"), []byte("2"))
	segment.Content = batch.AppendTo(nil)
	a.putSegment(segment)
	for second, want := range map[int64]string{29: "", 30: "2"} {
		if row, _ := a.readLastRow(a.at(atSecond(second)), "auth"); string(row.Value) != want {
			t.Errorf("at second %d, the users have revision %q, want %q", second, row.Value, want)
		}
	}
}

func TestArchiveUnusableSegment(t *testing.T) {
	rewrite := func(change func([]byte) []byte) func(archived) {
		return func(a archived) {
			segment := a.newSegment(15, 20, 20)
			a.put(1, segment.Name.Key(), change(a.putSegment(segment)))
		}
	}
	replace := func(from, to string) func(archived) {
		return rewrite(func(b []byte) []byte { return bytes.Replace(b, []byte(from), []byte(to), 1) })
	}
	for name, c := range map[string]struct {
		reason backupformat.Reason
		put    func(archived)
	}{
		"missing":       {backupformat.NotArchived, func(archived) {}},
		"empty":         {backupformat.Damaged, rewrite(func([]byte) []byte { return nil })},
		"truncated":     {backupformat.Damaged, rewrite(func(b []byte) []byte { return b[:len(b)-1] })},
		"huge":          {backupformat.Damaged, replace(`"contentBytes":`, `"contentBytes":9999999`)},
		"renamed":       {backupformat.Damaged, replace("prod/demo", "test/demo")},
		"changed mark":  {backupformat.NotTrusted, replace(`"revision":17`, `"revision":16`)},
		"newer format":  {backupformat.UnknownFormat, replace("segment 1", "segment 2")},
		"forged":        {backupformat.NotTrusted, func(a archived) { a.signer = backupformat.JobKey("forger"); a.putSegments(15, 20) }},
		"unencrypted":   {backupformat.NotTrusted, func(a archived) { a.recipients = stream.Recipients{}; a.putSegments(15, 20) }},
		"wrong key":     {backupformat.WrongKey, func(a archived) { a.recipients, _ = newAgeKeyPair(a.t); a.putSegments(15, 20) }},
		"other overlap": {backupformat.Damaged, func(a archived) { a.value = "of a copy"; a.putSegments(14, 20) }},
		"other history": {backupformat.Damaged, func(a archived) { a.versionOffset = 1; a.putSegments(15, 20) }},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArchived(t)
			a.saveBase(10, 2, 10)
			a.putSegments(10, 15)
			a.putSegments(20, 25)
			spoiler := a
			spoiler.history = new(*a.history)
			c.put(spoiler)
			a.wantRefusal(a.selector, c.reason, 15)
			a.wantRefusal(a.at(atSecond(23)), c.reason, 15)
			recovery, err := a.selector.reader(a.st, a.ids).CheckRecovery(t.Context(), a.selector.Selection, nil)
			if needsMerge := strings.HasPrefix(name, "other"); err != nil || recovery.Problem == "" && !needsMerge {
				t.Errorf("the check of the recovery found %+v: %v", recovery, err)
			}
			a.saveBase(22, 22, 22)
			a.selector.Exclude = []string{a.newSegment(15, 20, 20).Name.Base()} // left in the manifest
			a.wantRevision(a.selector, 25)
		})
	}
}

func TestArchiveOfAnotherBase(t *testing.T) {
	a := newArchived(t)
	a.saveBase(10, 2, 10)
	a.value = strings.Repeat("v", maxPrefetchBytes/4)
	a.putSegments(10, 15)
	a.value = "small"
	a.putSegments(15, 20)
	a.value = "of a reverted volume"
	newest := a.saveBase(17, 2, 17)
	a.wantRefusal(a.selector, backupformat.Damaged, 20)
	a.put(1, newest.DataKey(), []byte("damaged"))
	a.wantRefusal(a.selector, backupformat.Damaged, 20)
}

func TestArchiveTimelines(t *testing.T) {
	original := newArchived(t)
	original.putSegments(10, 15)
	if _, err := original.send(); ReasonOf(err) != backupformat.NotArchived {
		t.Errorf("a store with only an archive: %v", err)
	}
	if _, err := original.send(firstTimeline.ID.String()); !errors.Is(err, ErrStoreEmpty) {
		t.Errorf("a store with only an excluded archive: %v", err)
	}
	original.saveBase(10, 2, 10)
	fork := original
	fork.timeline = timeline.Origin{Parent: &firstTimeline, MinRevision: timeline.MinRevision(atSecond(100), 0)}.Begin(0xa2, 15)
	fork.putSegments(110, 120)
	original.wantRefusal(original.selector, backupformat.NotArchived, 15)
	intoOther := original.revision(12)
	intoOther.NewCluster = "prod/other"
	original.wantRevision(intoOther, 12)
	fork.saveBase(115, 110, 115)
	original.wantRevision(original.selector, 120)
	original.wantRefusal(original.revision(12), backupformat.CompetingTimelines, 12) // left in the manifest
	original.selector.NewCluster = ""
	original.wantRevision(original.revision(12), 12)

	original.putSegment(original.newSegment(15, 15, 101)) // idle, but running after the fork
	original.wantRefusal(original.selector, backupformat.CompetingTimelines, 120, 15)
}

func TestArchiveVerification(t *testing.T) {
	a := newArchived(t)
	a.selector.VerifyArchive = true
	a.saveBase(10, 2, 10)
	a.saveBase(20, 20, 20)
	a.putSegments(10, 15, 22, 30)
	if got := a.wantRevision(a.selector, 20).VerifiedSegments; got != 4 {
		t.Errorf("verified %d segments, want two before the backup and two after it", got)
	}
	a.put(1, a.newSegment(22, 30, 30).Name.Key(), []byte("damaged"))
	a.wantRefusal(a.selector, backupformat.Damaged)
	a.value = "of a corrupt member"
	a.putSegments(15, 22, 30)
	a.wantRefusal(a.selector, backupformat.Damaged)
	a.signer = backupformat.JobKey("forger")
	a.putSegments(22, 30)
	a.selector.Name, a.selector.AllowUnprotected = "prod/demo/b20", true
	a.wantRefusal(a.selector, backupformat.NotTrusted)
}

func TestArchiveRetention(t *testing.T) {
	a := newArchived(t)
	oldest := a.saveBase(10, 2, 10)
	a.saveBase(22, 2, 22)
	a.saveBase(32, 2, 32)
	a.saveBase(4000, 4000, 4000)
	a.putSegments(5, 8, 15, 20, 25, 30, 35, 40)
	stranger := a
	stranger.timeline = timeline.Origin{}.Begin(0xb1, 0)
	foreign := stranger.newSegment(5, 8, 8)
	foreign.Name.ScheduleUID = "foreign"
	a.putSegment(foreign)
	expire := func(uid string, keepFor time.Duration, want int) {
		t.Helper()
		check := &backupformat.Check{Series: "prod/demo/", ExpireArchiveOf: uid, KeepArchiveFor: keepFor}
		if got := runCheck(t, a.st, backupformat.Request{Timeline: a.timeline, Check: check}).Check.ExpiredSegments; got != want {
			t.Fatalf("deleted %d segments, want %d", got, want)
		}
	}
	expire("s", time.Since(atHour(0)), 0)
	expire("successor", time.Since(atSecond(40)), 1)
	expire("s", 0, 0)
	a.wantRevision(a.revision(12), 12)
	must(t, a.st.Delete(t.Context(), oldest.Name.ManifestKey()))
	expire("successor", time.Since(atSecond(40)), 2)
	a.wantRevision(a.revision(23), 23)
	expire("s", time.Since(atSecond(40)), 2)
	a.wantRevision(a.revision(33), 33)
	a.wantRefusal(a.revision(23), backupformat.NotArchived, 22, 32)
}

func TestArchiveFromBeforeTheKeys(t *testing.T) {
	a := newArchived(t)
	recipients := a.recipients
	a.recipients = stream.Recipients{}
	a.saveBase(10, 2, 10)
	a.putSegments(10, 15)
	a.recipients = recipients
	a.putSegments(15, 25)
	a.saveBase(20, 2, 20)
	a.wantError(a.revision(12), "is not encrypted")
	a.selector.Trust, a.ids = Trust{}, stream.Identities{}
	a.wantRevision(a.revision(12), 12)
}

// TestGapAmongOlderNames shows why a selection lists all names. The segment after the gap sorts before the one in which the base was
// taken, so a listing from there would end at revision 60, and a recovery would lose the later writes without a word.
func TestGapAmongOlderNames(t *testing.T) {
	a := newArchived(t)
	a.saveBase(50, 1, 50)
	a.putSegments(10, 20, 55, 60)
	a.putSegments(100, 110)

	if afterGap, withBase := a.newSegment(100, 110, 110).Name.Key(), a.newSegment(20, 55, 55).Name.Key(); afterGap > withBase {
		t.Errorf("%s sorts after %s, so a selection could list from its base", afterGap, withBase)
	}
	a.wantRefusal(a.selector, backupformat.NotArchived, 60)

	if _, _, err := fetchToTempFile(t, a.st, a.revision(105), a.ids); !strings.Contains(fmt.Sprint(err), "lacks the revisions 61 to 100") {
		t.Errorf("a revision after the gap gives %v", err)
	}
}
