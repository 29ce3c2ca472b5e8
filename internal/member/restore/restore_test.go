package restore

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"
	"golang.org/x/sys/unix"
)

// TestLinkOver verifies that the source keeps its path if it can be hard-linked, and is renamed otherwise. A directory
// serves as the source that cannot be linked.
func TestLinkOver(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file, subdir, name := filepath.Join(dir, "file"), filepath.Join(dir, "folder"), filepath.Join(dir, "db")
	must(t, os.WriteFile(file, []byte("snapshot"), 0o600))
	must(t, os.Mkdir(subdir, 0o700))
	for _, c := range []struct {
		from           string
		wantSourceKept bool
	}{{file, true}, {subdir, false}} {
		must(t, os.RemoveAll(name))
		must(t, os.WriteFile(name, []byte("stub"), 0o600))
		must(t, replaceWithHardLink(c.from, name))
		_, err := os.Stat(c.from)
		if content, _ := os.ReadFile(name); string(content) == "stub" || (err == nil) != c.wantSourceKept {
			t.Errorf("%s: %q, %v", c.from, content, err)
		}
	}
}

// The test is not parallel, because it counts the page faults of the process.
func TestOpenAColdSnapshot(t *testing.T) {
	const leaves = 2000
	path := filepath.Join(t.TempDir(), "db")
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoFreelistSync: true})
	must(t, err)
	must(t, db.Update(func(tx *bbolt.Tx) error {
		bucket, err := tx.CreateBucket([]byte("key"))
		for i := 0; i < 2*leaves && err == nil; i++ {
			err = bucket.Put(fmt.Appendf(nil, "%08d", i), make([]byte, os.Getpagesize()/3))
		}
		return err
	}))
	must(t, db.Close())
	file, err := os.Open(path)
	must(t, err)
	must(t, unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED))
	must(t, file.Close())

	var before, after unix.Rusage
	must(t, unix.Getrusage(unix.RUSAGE_SELF, &before))
	db, err = openForWriting(path)
	must(t, err)
	must(t, unix.Getrusage(unix.RUSAGE_SELF, &after))
	must(t, db.Close())
	if faults := after.Majflt - before.Majflt; faults > leaves/2 {
		t.Errorf("bbolt waited %d times for the disk, for %d pages", faults, leaves)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
