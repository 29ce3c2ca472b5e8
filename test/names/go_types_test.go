package names

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestMessagesShowNoGoType verifies that no program formats a Go type, which tells a user nothing.
func TestMessagesShowNoGoType(t *testing.T) {
	check := func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if isForTests := entry.Name() == "sim" || entry.Name() == "plugintest" || entry.Name() == "node_modules"; isForTests {
			return filepath.SkipDir
		}
		if !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return nil
		}

		source, err := os.ReadFile(path)
		if bytes.Contains(source, []byte("%T")) {
			t.Errorf("%s prints a Go type. For an object, use resource.KindOf", path)
		}
		return err
	}

	for _, dir := range []string{"cmd", "controllers", "internal"} {
		if err := filepath.WalkDir(filepath.Join(repoRoot, dir), check); err != nil {
			t.Fatal(err)
		}
	}
}
