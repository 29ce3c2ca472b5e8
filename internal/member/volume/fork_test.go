package volume

import (
	"os"
	"path/filepath"
	"testing"
)

// TestCopyData verifies that a copy shares only the finished WAL segments with the original, and omits temporary files.
func TestCopyData(t *testing.T) {
	t.Parallel()
	from, to := Layout(t.TempDir()), Layout(t.TempDir())
	files := map[string]string{
		"snap/db": "copied", "snap/0000000000000001-0000000000000002.snap": "copied", "snap/0000000000000002.snap.db": "copied", "snap/db.tmp.1": "omitted",
		"wal/0000000000000000-0000000000000000.wal": "shared", "wal/0000000000000001-0000000000000009.wal": "copied", "wal/0.tmp": "omitted",
	}
	path := func(l Layout, name string) string { return filepath.Join(l.EtcdDir(), "member", name) }
	for name := range files {
		must(t, os.MkdirAll(filepath.Dir(path(from, name)), 0o700))
		must(t, os.WriteFile(path(from, name), []byte("copied"), 0o600))
	}
	must(t, from.CopyData(to))
	for name, want := range files {
		must(t, os.WriteFile(path(from, name), []byte("shared"), 0o600))
		got, err := os.ReadFile(path(to, name))
		if os.IsNotExist(err) {
			got = []byte("omitted")
		}
		if string(got) != want {
			t.Errorf("%s is %q, want %s", name, got, want)
		}
	}
}

// TestRollBackFork verifies that the record alone decides which data counts, at each step of the swap.
func TestRollBackFork(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		dirs     map[string]string
		survivor *SurvivorGrant
		want     string
	}{
		"built":        {map[string]string{"data": "old", "bootstrap/data": "new"}, &SurvivorGrant{}, "old"},
		"set aside":    {map[string]string{"data.1": "old", "bootstrap/data": "new"}, &SurvivorGrant{}, "old"},
		"swapped":      {map[string]string{"data.1": "old", "data": "new"}, &SurvivorGrant{}, "old"},
		"rolling back": {map[string]string{"data.1": "old", "data.discarded": "new"}, &SurvivorGrant{}, "old"},
		"committed":    {map[string]string{"data.7": "old", "data": "new"}, nil, "new"},
		"second fork":  {map[string]string{"data.7": "older", "data": "old"}, &SurvivorGrant{}, "old"},
	} {
		l := Layout(t.TempDir())
		must(t, Record{ID: "3b0f1d8e-5f0e-4d53-8d5c-0e5a3f8a7c11", Authorization: bootstrapAuthorization(true), Survivor: c.survivor}.Write(l))
		for dir, marker := range c.dirs {
			must(t, os.MkdirAll(filepath.Join(l.Root(), dir, marker), 0o700))
		}
		must(t, l.RollBackFork())
		if _, err := os.Stat(filepath.Join(l.EtcdDir(), c.want)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
