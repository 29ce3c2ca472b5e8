package restore

import (
	"os"
	"path/filepath"
	"testing"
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

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
