package archiver

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestRestoreSkipsDivergedBase reverts the only volume, and backs up the reverted cluster below, at and above the archive's last revision.
func TestRestoreSkipsDivergedBase(t *testing.T) {
	skipIfShort(t)
	f := newFixture(t, 1)
	stop, copied := f.startWithBase(), t.TempDir()
	f.restartAfterCopy(copied, f.Members[0].Config.Dir)
	f.put(10)
	middle, _, end := f.put(10), f.put(10), f.put(10)
	f.awaitStored(end)
	stop()
	archived, _, err := f.restore(backupformat.Selection{})
	must(t, err)
	atMiddle, _, err := f.restore(backupformat.Selection{Revision: middle})
	must(t, err)

	f.restartAfterCopy(f.Members[0].Config.Dir, copied)
	f.start()
	f.awaitStatus("the finding in the store", func(s memberapi.ArchiveStatus) bool {
		return s.Reason == string(backupformat.ArchiveDiverged) && s.Revision == end
	})
	for _, revision := range []int64{middle - 1, end, end + 1} {
		f.await("the revision", func() bool { return f.put(20) >= revision })
		f.saveBase()
		f.requireKeys(backupformat.Selection{}, archived)
		f.requireKeys(backupformat.Selection{Revision: end}, archived)
		f.requireKeys(backupformat.Selection{Revision: middle}, atMiddle)
		f.requireBothHistories(end, archived)
	}
}

func (f *fixture) restartAfterCopy(to, from string) {
	f.Members[0].Stop()
	must(f.t, os.RemoveAll(to))
	must(f.t, os.CopyFS(to, os.DirFS(from)))
	must(f.t, f.Members[0].Start())
	must(f.t, f.AwaitReady(f.t.Context()))
}

func (f *fixture) requireKeys(selector backupformat.Selection, want map[string]string) {
	f.t.Helper()
	if got, _, err := f.restore(selector); err != nil || !maps.Equal(got, want) {
		f.t.Fatalf("the restore of %+v has %v, want %v: %v", selector, got, want, err)
	}
}

// requireBothHistories verifies that the catalog, a dry run and a recovery name the newest backup, and follows both ways of the recovery.
func (f *fixture) requireBothHistories(end int64, archived map[string]string) {
	t, newest := f.t, fmt.Sprint("base-", f.backups)
	reader := job.Reader{Store: f.store, Trust: f.keys.Trust, Identities: f.keys.Identities}
	entries, err := reader.Catalog(t.Context(), "prod/demo/")
	must(t, err)
	for _, e := range entries {
		if isBase := e.Name.Base() == "base-1"; isBase != (e.Period != nil) || isBase != (e.DivergedFrom == nil) {
			t.Errorf("the catalog has %+v", e)
		}
	}
	selection := backupformat.Selection{Namespace: "prod", Cluster: "demo"}
	preview, err := reader.Preview(t.Context(), selection)
	if err != nil || preview.Point.Revision != end || preview.Point.OtherHistory != newest {
		t.Errorf("a dry run reaches %+v: %v", preview.Point, err)
	}

	selection.NewCluster = "prod/demo"
	_, _, err = f.restore(selection)
	choices := regexp.MustCompile(`has one until (\S+) .* the backup (\S+) `).FindStringSubmatch(fmt.Sprint(err))
	if t.Log(err); job.ReasonOf(err) != backupformat.CompetingTimelines || choices == nil {
		t.Fatal("a recovery does not offer both histories")
	}
	other, readErr := job.ReadManifest(t.Context(), f.store, backupformat.Name("prod/demo/"+choices[2]))
	must(t, readErr)
	want := []string{advice.BootstrapArchivedHistory.Name, advice.BootstrapOtherHistory.Name}
	if other.Revision > end {
		slices.Reverse(want)
	}
	if got := backupformat.AdviceOf(err); !slices.Equal(got, want) {
		t.Errorf("the advice is %v, want the history with more writes first", got)
	}
	at, err := time.Parse(time.RFC3339, choices[1])
	must(t, err)
	f.requireKeys(backupformat.Selection{NewCluster: selection.NewCluster, At: at}, archived)
	f.requireRestores(backupformat.Selection{NewCluster: selection.NewCluster, Name: backupformat.Name("prod/demo/" + choices[2])}, 0)

	recovery, err := reader.CheckRecovery(t.Context(), selection, &backupformat.Manifest{Timeline: f.Timeline})
	if err != nil || recovery.Histories == nil || !slices.Equal(recovery.Advice, []string{advice.RestoreArchivedHistory.Name, advice.KeepPresentHistory.Name}) {
		t.Errorf("the check of the running cluster's recovery has found %+v: %v", recovery, err)
	}
}
