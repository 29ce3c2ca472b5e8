package job

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// restoredTo returns the history after an in-place restore to a revision, which continues after the revision first.
func (a archived) restoredTo(id etcd.ClusterID, revision, first int64) archived {
	origin := timeline.Origin{Parent: &a.timeline, Replaces: a.timeline.WithSuperseded(), MinRevision: first}
	a.timeline, a.versionOffset = origin.Begin(id, revision), a.versionOffset+revision-first
	return a
}

// wantError checks that the restore fails with all of these phrases.
func (a archived) wantError(s testSelection, phrases ...string) {
	a.t.Helper()
	_, err := s.reader(a.st, a.ids).Read(a.t.Context(), s.Selection)
	for _, phrase := range phrases {
		if !strings.Contains(fmt.Sprint(err), phrase) {
			a.t.Errorf("the error lacks %q: %v", phrase, err)
		}
	}
}

// TestRecoveryAcrossFork covers timelines that have segments and no backup. A merge checks the version of each record, so it would
// fail on a parent that is merged to another revision than that of the fork.
func TestRecoveryAcrossFork(t *testing.T) {
	parent := newArchived(t)
	base := parent.saveBase(10, 2, 10)
	parent.putSegments(10, 15, 20, 30)
	parent.saveBase(25, 25, 25) // It has the mistake, and is newer.
	child := parent.restoredTo(0xa2, 17, 100)
	child.putSegments(100, 105, 110)
	fetched := parent.wantRevision(parent.selector, 110)
	if m := fetched.Manifest; m.Name != base.Name || m.Timeline.ID != child.timeline.ID {
		t.Errorf("the result names the backup %s and the timeline %s", m.Name, m.Timeline.ID)
	}
	recovery, err := parent.selector.reader(parent.st, parent.ids).CheckRecovery(t.Context(), parent.selector.Selection, nil)
	if err != nil || recovery.Backup != base.Name || recovery.Problem != "" || recovery.Point.Revision != 110 || recovery.Fork.Period.FirstRevision != 100 {
		t.Errorf("the check of the recovery found %+v: %v", recovery, err)
	}
	parent.wantRefusal(parent.revision(17), backupformat.CompetingTimelines, 17) // left in the manifest

	parent.selector.NewCluster = ""
	parent.wantRevision(parent.revision(103), 103)
	parent.wantRevision(parent.at(atSecond(107)), 107)
	parent.wantRevision(parent.revision(28), 28)

	grandchild := child.restoredTo(0xa3, 104, 200)
	grandchild.putSegments(200, 210)
	parent.wantRevision(parent.selector, 210)
	repeated := byName(base.Name).withTrust(parent.selector.Trust).withSHA256(fetched.Plain.SHA256)
	repeated.Point = fetched.Point
	parent.wantRevision(repeated, 110)
}

// TestMomentSurvivesFirstBackupOfFork covers a second restore soon after the first. Its moment is chosen before the first backup of
// the new timeline ends, and is read after that.
func TestMomentSurvivesFirstBackupOfFork(t *testing.T) {
	parent := newArchived(t)
	parent.selector.NewCluster = ""
	parent.saveBase(10, 2, 10)
	parent.putSegments(10, 15, 20)
	child := parent.restoredTo(0xa2, 17, 100)
	child.putSegments(100, 105, 110)
	parent.wantRevision(parent.at(atSecond(105)), 105)

	first := child.saveBase(110, 110, 110)
	parent.wantRevision(parent.at(atSecond(105)), 105)
	parent.wantRevision(parent.revision(103), 103)
	parent.wantRevision(parent.revision(19), 19)
	if fetched := parent.wantRevision(parent.selector, 110); fetched.Manifest.Name != first.Name {
		t.Errorf("the newest state is restored from %s, want %s", fetched.Manifest.Name, first.Name)
	}
}

// TestForkKeepsItsUsers verifies that a deletion of users stays undone, although it has a higher revision than the fork's users.
func TestForkKeepsItsUsers(t *testing.T) {
	putUsers := func(a archived, revision, second int64, users string) {
		segment, batch := a.newSegment(revision, revision, second), records.Batch{After: revision, Last: revision}
		batch.Mark = segment.Marks[0]
		batch.Auth[0].Add([]byte("authRevision"), []byte(users))
		segment.Content = batch.AppendTo(nil)
		a.putSegment(segment)
	}
	parent := newArchived(t)
	parent.saveBase(10, 2, 10)
	parent.putSegments(10, 12)
	putUsers(parent, 12, 13, "9")
	parent.putSegments(12, 15)
	child := parent.restoredTo(0xa2, 15, 100)
	putUsers(child, 100, 100, "2")
	if row, fetched := parent.readLastRow(parent.selector, "auth"); string(row.Value) != "2" || fetched.Point.Revision != 100 {
		t.Errorf("the users have revision %q at %+v", row.Value, fetched.Point)
	}
}

// TestInexactFork verifies that a recovery stops if it cannot rebuild the fork exactly, and says what each choice loses.
func TestInexactFork(t *testing.T) {
	const undone = "brings back the changes after revision 17, which a restore had undone, unless revision: 17 is set too"
	survivor := func(a archived, revision int64) archived {
		a = a.restoredTo(0xa2, revision, 100)
		a.timeline.Recoveries = 1
		return a
	}
	for name, c := range map[string]struct {
		put     func(parent archived)
		phrases []string
	}{
		"the first writes are missing": {func(a archived) { a.restoredTo(0xa2, 17, 100).putSegments(103, 110) }, []string{"lacks its beginning", undone}},
		"the first segment is damaged": {func(a archived) {
			a = a.restoredTo(0xa2, 17, 100)
			a.putSegments(105, 110)
			a.put(1, a.newSegment(100, 105, 105).Name.Key(), []byte("damaged"))
		}, []string{"its header is damaged", undone}},
		"the only segment is damaged": {func(a archived) {
			a.put(1, a.restoredTo(0xa2, 17, 100).newSegment(100, 105, 105).Name.Key(), []byte("damaged"))
		}, []string{"brings back what the restore had undone"}},
		"only users were restored": {func(a archived) { a.restoredTo(0xa2, 20, 100).putSegments(103, 110) }, []string{"changes of users and roles"}},
		"the first users are missing": {func(a archived) {
			a = a.restoredTo(0xa2, 17, 100)
			second := a.newSegment(100, 110, 110)
			second.Previous = a.newSegment(100, 100, 100).Name.Key()
			a.putSegment(second)
		}, []string{"lacks its beginning", undone}},
		"the survivor was ahead":  {func(a archived) { survivor(a, 23).putSegments(100, 110) }, []string{"revision 23 of", "loses the revisions 21 to 23"}},
		"the survivor was behind": {func(a archived) { survivor(a, 17).putSegments(100, 110) }, []string{"revisions 18 to 20", "that the survivor lacked"}},
		"the data came from elsewhere": {func(a archived) {
			a.timeline = timeline.Origin{Replaces: []etcd.ClusterID{a.timeline.ID}, MinRevision: 100}.Begin(0xa2, 17)
			a.putSegments(100, 110)
		}, []string{"data which a restore had replaced"}},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArchived(t)
			a.saveBase(10, 2, 10)
			a.putSegments(10, 15, 20)
			c.put(a)
			a.wantError(a.selector, c.phrases...)
			a.wantRefusal(a.selector, backupformat.NotArchived, 20)
			a.selector.Exclude = []string{"a2"}
			a.wantRevision(a.revision(17), 17)
		})
	}
	t.Run("the survivor had everything", func(t *testing.T) {
		a := newArchived(t)
		a.saveBase(10, 2, 10)
		a.putSegments(10, 15, 20)
		first := timeline.MinRevision(atSecond(100), 0)
		recovered := a.restoredTo(0xa2, 20, first)
		recovered.timeline.Recoveries, recovered.timeline.Replaced = 1, nil
		segment := recovered.newSegment(first, first+10, 110)
		segment.Marks = segment.Marks[len(segment.Marks)-1:]
		a.putSegment(segment)
		a.wantRevision(a.selector, first+10)
	})
}

// TestFallbackAcrossFork verifies the advice for an unusable first backup of a fork, with and without an archive.
func TestFallbackAcrossFork(t *testing.T) {
	parent := newArchived(t)
	parent.saveBase(10, 2, 10)
	parent.putSegments(10, 15, 20)
	child := parent.restoredTo(0xa2, 17, 100)
	child.put(1, child.saveBase(105, 101, 105).DataKey(), []byte("damaged"))
	parent.wantError(parent.selector, "which a restore had undone")
	child.putSegments(100, 110)
	parent.wantRefusal(parent.selector, backupformat.Damaged, 110)

	parent.selector.Exclude = []string{"b105"}
	parent.put(1, parent.newSegment(10, 15, 15).Name.Key(), []byte("damaged"))
	parent.wantError(parent.selector, "cannot be continued without it")
}
