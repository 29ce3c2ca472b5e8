package module

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// source is a file of a module. path is relative to the module root, and diskPath is where the content is stored.
type source struct{ path, diskPath string }

func (s source) Path() string { return s.path }

func (s source) Lstat() (os.FileInfo, error) { return os.Lstat(s.diskPath) }

func (s source) Open() (io.ReadCloser, error) {
	return os.Open(s.diskPath)
}

// listWorkingTree returns all files that `git add --all` would include in a commit.
func listWorkingTree(t *testing.T) []source {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "git", "-C", "../..", "ls-files", "-z", "--cached", "--others", "--exclude-standard").Output()
	if err != nil {
		t.Fatalf("git ls-files: %v", err)
	}
	var sources []source
	for path := range strings.SplitSeq(strings.TrimSuffix(string(out), "\x00"), "\x00") {
		diskPath := filepath.Join("../..", path)
		if _, err := os.Lstat(diskPath); err == nil {
			sources = append(sources, source{path: path, diskPath: diskPath})
		}
	}
	return sources
}

// filesUnder returns the files in dir, with paths relative to it. dir must end with a slash.
func filesUnder(sources []source, dir string) []source {
	var found []source
	for _, s := range sources {
		if path, ok := strings.CutPrefix(s.path, dir); ok {
			s.path = path
			found = append(found, s)
		}
	}
	return found
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func writeFile(t *testing.T, path string, text []byte) {
	t.Helper()
	if err := os.WriteFile(path, text, 0o644); err != nil {
		t.Fatal(err)
	}
}
