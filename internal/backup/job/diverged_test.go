package job

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// newReverted returns an archive from b10 to revision 30, which no archiver has marked, and a backup of revision 17 from the given second.
func newReverted(t *testing.T, second int64, member string) archived {
	a := newArchived(t)
	a.selector.NewCluster = ""
	a.saveBase(10, 2, 10)
	a.putSegments(10, 15, 20, 30)
	reverted := a
	if member != "" {
		reverted.value = "of a reverted volume"
	}
	m := reverted.saveBase(17, 2, 17)
	m.CreatedAt, m.Member.Name = atSecond(second), member
	m.Sign(a.signer)
	a.putManifest(1, m)
	return a
}

func TestBackupWentBack(t *testing.T) {
	a := newReverted(t, 60, "demo-0")
	for want, s := range map[int64]testSelection{30: a.selector, 17: a.revision(17), 25: a.at(atSecond(25))} {
		if fetched := a.wantRevision(s, want); fetched.Manifest.Revision != 10 || fetched.Point.OtherHistory != "b17" {
			t.Errorf("revision %d comes from %s, with %+v", want, fetched.Manifest.Name, fetched.Point)
		}
	}
	if a.wantRevision(a.at(atSecond(60)), 17).Point != nil {
		t.Error("the archive was merged into a backup of the other history")
	}
	a.wantRefusal(a.at(atSecond(45)), backupformat.NotArchived, 30, 17)

	check := &backupformat.Check{Series: "prod/demo/", ExpireArchiveOf: "s", KeepArchiveFor: time.Since(atSecond(70))}
	if got := runCheck(t, a.st, backupformat.Request{Timeline: a.timeline, Check: check}).Check.ExpiredSegments; got != 0 {
		t.Errorf("%d segments have expired in favor of a backup that is no base", got)
	}

	must(t, a.st.Delete(t.Context(), backupformat.Name("prod/demo/b10").ManifestKey()))
	a.wantError(a.selector, "the archive cannot be restored", "the backup b17")
}

func TestForkOfTwoHistories(t *testing.T) {
	a := newReverted(t, 60, "demo-0")
	a.restoredTo(0xa2, 17, 100).putSegments(100, 110)
	a.wantError(a.selector, "which has two histories")
}

func TestBackupOnlyLags(t *testing.T) {
	a := newReverted(t, 60, "")
	if point := a.wantRevision(a.selector, 30).Point; point.OtherHistory != "" {
		t.Errorf("a backup without a quorum counts as another history: %+v", point)
	}
	a = newReverted(t, 35, "demo-0") // The clock of its Job may be ahead, so only a merge can tell.
	a.wantError(a.selector, "contradict the backup", `exclude: ["b17"]`, "storedName: b17")
	_, err := a.selector.reader(a.st, a.ids).Read(t.Context(), a.selector.Selection)
	if got := strings.Join(backupformat.AdviceOf(err), " "); got != "ExcludeFromRestore RestoreOtherHistory" {
		t.Errorf("got the advice %s", got)
	}
}
