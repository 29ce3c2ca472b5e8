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
	conform(t, place{options: Options{URL: "file://" + t.TempDir()}})
}

// Volumes without hard links have no way to give a name only once but this.
func TestDirectoryWithoutLinks(t *testing.T) {
	p := place{options: Options{URL: "file://" + t.TempDir()}}
	s := p.opened(t)
	s.backend.(*directory).link = func(string, string) error { return &os.LinkError{Op: "link", Err: syscall.EPERM} }
	must(t, s.PutBytes(t.Context(), "a", true, []byte("1")))
	p.refuses(t, s.PutBytes(t.Context(), "a", true, []byte("2")), Exists)
	if got := get(t, s, "a"); string(got) != "1" {
		t.Errorf("%q", got)
	}
}

// A volume has no credentials that could be given more rights.
func TestDirectoryDenied(t *testing.T) {
	s := place{options: Options{URL: "file://" + t.TempDir()}}.opened(t)
	if err := s.told("write", "a", syscall.EACCES); ReasonOf(err) != AccessDenied || !strings.Contains(err.Error(), "user 65532") {
		t.Errorf("it says %v", err)
	}
}

// A volume has no log to look at, so the message gives the system's own words.
func TestDirectoryNameTooLong(t *testing.T) {
	s := place{options: Options{URL: "file://" + t.TempDir()}}.opened(t)
	err := s.PutBytes(t.Context(), strings.Repeat("x", 260)+"/a", true, []byte("1"))
	if err == nil || !strings.HasSuffix(err.Error(), "check the volume, and the path in the store's URL (file name too long)") {
		t.Errorf("it says %v", err)
	}
}

// A volume that is not mounted is not made.
func TestDirectoryMissing(t *testing.T) {
	p := place{}
	for _, url := range []string{"file:///quorate-not-mounted", "file:///quorate-not-mounted/prefix", "file:///proc/version/prefix"} {
		s, err := Open(t.Context(), Options{URL: url})
		if err == nil {
			err = s.Check(t.Context())
		}
		p.refuses(t, err, WrongBucket)
	}
	if _, err := os.Stat("/quorate-not-mounted"); err == nil {
		t.Error("it was made")
	}
}

// A node lost power during a backup. What was written by then has the database's contents too.
func TestDirectoryDeletesPartialsWithTheirKey(t *testing.T) {
	dir := t.TempDir()
	s := place{options: Options{URL: "file://" + dir}}.opened(t, func(o *Options) { o.Prefix = "" })
	put(t, s, "sub/other.db", []byte("1"))
	own, others := filepath.Join(dir, "sub", ".killed.db.ABCDEFGH.partial"), filepath.Join(dir, "sub", ".killed.db.zst.ABCDEFGH.partial")
	for _, name := range []string{own, others} {
		must(t, os.WriteFile(name, []byte("half"), 0o600))
	}
	must(t, s.Delete(t.Context(), "sub/killed.db"))
	if left, _ := filepath.Glob(filepath.Join(dir, "sub", ".*")); len(left) != 1 || left[0] != others {
		t.Errorf("left are %v", left)
	}
}

func TestDirectorySweepsPartials(t *testing.T) {
	dir := t.TempDir()
	p := place{options: Options{URL: "file://" + dir}}
	s := p.opened(t, func(o *Options) { o.Prefix = "" })
	put(t, s, "sub/whole.db", []byte("1"))
	old, young := filepath.Join(dir, "sub", ".killed.db.ABCDEFGH.partial"), filepath.Join(dir, ".running.db.ABCDEFGH.partial")
	for _, name := range []string{old, young} {
		must(t, os.WriteFile(name, []byte("half"), 0o600))
	}
	yesterday := time.Now().Add(-24 * time.Hour)
	must(t, os.Chtimes(old, yesterday, yesterday))
	if got := keys(t, s, ""); len(got) != 1 || got[0] != "sub/whole.db" {
		t.Errorf("listed: %v", got)
	}
	if n, err := s.Sweep(t.Context(), "", time.Now().Add(-time.Hour)); n != 1 || err != nil {
		t.Errorf("swept %d: %v", n, err)
	}
	if _, err := os.Stat(young); err != nil {
		t.Errorf("an upload that runs was swept: %v", err)
	}
}
