package store

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestDirectory(t *testing.T) {
	runConformanceSuite(t, storeFixture{options: Options{URL: "file://" + t.TempDir()}})
}

// TestDirectoryWithoutLinks verifies that a conditional write works on a volume without hard links.
func TestDirectoryWithoutLinks(t *testing.T) {
	fixture := storeFixture{options: Options{URL: "file://" + t.TempDir()}}
	s := fixture.openStore(t)
	s.backend.(*directoryBackend).link = func(string, string) error { return &os.LinkError{Op: "link", Err: syscall.EPERM} }
	must(t, s.PutBytes(t.Context(), "a", true, []byte("1")))
	fixture.assertError(t, s.PutBytes(t.Context(), "a", true, []byte("2")), Exists)
	if got := mustGet(t, s, "a"); string(got) != "1" {
		t.Errorf("%q", got)
	}
}

// TestDirectoryDenied verifies that a permission error quotes the system.
func TestDirectoryDenied(t *testing.T) {
	s := storeFixture{options: Options{URL: "file://" + t.TempDir()}}.openStore(t)
	if err := s.translateError("write", "a", syscall.EACCES); ReasonOf(err) != AccessDenied || !strings.Contains(err.Error(), "(permission denied)") {
		t.Errorf("unexpected error: %v", err)
	}
}

// TestDirectoryNameTooLong verifies that an unclassified error includes the operating system's message, because a
// volume has no log.
func TestDirectoryNameTooLong(t *testing.T) {
	s := storeFixture{options: Options{URL: "file://" + t.TempDir()}}.openStore(t)
	err := s.PutBytes(t.Context(), strings.Repeat("x", 260)+"/a", true, []byte("1"))
	if err == nil || !strings.HasSuffix(err.Error(), "(file name too long)") {
		t.Errorf("unexpected error: %v", err)
	}
}

// TestDirectoryMissing verifies that a missing mount point is reported and not created.
func TestDirectoryMissing(t *testing.T) {
	fixture := storeFixture{}
	for _, url := range []string{"file:///quorate-not-mounted", "file:///quorate-not-mounted/prefix", "file:///proc/version/prefix"} {
		s, err := Open(t.Context(), Options{URL: url})
		if err == nil {
			err = s.Check(t.Context())
		}
		fixture.assertError(t, err, WrongBucket)
	}
	if _, err := os.Stat("/quorate-not-mounted"); err == nil {
		t.Error("the mount point was created")
	}
}

// TestDirectoryDeletesPartialsWithTheirKey verifies that Delete removes a partial file, as left by a power failure
// during a backup. That file also contains the database's data.
func TestDirectoryDeletesPartialsWithTheirKey(t *testing.T) {
	dir := t.TempDir()
	s := storeFixture{options: Options{URL: "file://" + dir}}.openStore(t, func(o *Options) { o.Prefix = "" })
	mustPut(t, s, "sub/other.db", []byte("1"))
	ownPartial, otherPartial := filepath.Join(dir, "sub", ".killed.db.ABCDEFGH.partial"), filepath.Join(dir, "sub", ".killed.db.zst.ABCDEFGH.partial")
	for _, name := range []string{ownPartial, otherPartial} {
		must(t, os.WriteFile(name, []byte("half"), 0o600))
	}
	must(t, s.Delete(t.Context(), "sub/killed.db"))
	if remaining, _ := filepath.Glob(filepath.Join(dir, "sub", ".*")); len(remaining) != 1 || remaining[0] != otherPartial {
		t.Errorf("remaining files: %v", remaining)
	}
}

func TestDirectorySweepsPartials(t *testing.T) {
	dir := t.TempDir()
	fixture := storeFixture{options: Options{URL: "file://" + dir}}
	s := fixture.openStore(t, func(o *Options) { o.Prefix = "" })
	mustPut(t, s, "sub/whole.db", []byte("1"))
	old, recent := filepath.Join(dir, "sub", ".killed.db.ABCDEFGH.partial"), filepath.Join(dir, ".running.db.ABCDEFGH.partial")
	for _, name := range []string{old, recent} {
		must(t, os.WriteFile(name, []byte("half"), 0o600))
	}
	yesterday := time.Now().Add(-24 * time.Hour)
	must(t, os.Chtimes(old, yesterday, yesterday))
	if got := listKeys(t, s, ""); len(got) != 1 || got[0] != "sub/whole.db" {
		t.Errorf("listed: %v", got)
	}
	if n, err := s.AbortUploads(t.Context(), "", time.Now().Add(-time.Hour)); n != 1 || err != nil {
		t.Errorf("swept %d: %v", n, err)
	}
	if _, err := os.Stat(recent); err != nil {
		t.Errorf("an upload that runs was swept: %v", err)
	}
}
