package stored

import (
	"os"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/store"
)

// TestStoredExemption verifies that retention still honours the exemption that an earlier build has written.
func TestStoredExemption(t *testing.T) {
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("testdata/exemption-1")))
	st, err := store.Open(t.Context(), store.Options{URL: "file://" + dir})
	must(t, err)
	defer func() { must(t, st.Close()) }()

	name := backupformat.NewName("prod", "demo", "nightly-202611280300", "0b5f6c1e-7a52-4f0e-9d53-2f1c8a4e6b70")
	result, _, err := job.Prune(t.Context(), st, []backupformat.Name{name})
	if err != nil || !result.Exempt.Has(0) {
		t.Errorf("got %+v, %v", result, err)
	}
	if kind := backupformat.ParseObject(name.ExemptionKey()).Kind; kind != backupformat.KindOther {
		t.Errorf("a reader would take the exemption for a part of a backup, of kind %d", kind)
	}
}
