package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const repoRoot = "../.."

func mustLoadPages(t *testing.T) []Page {
	t.Helper()
	all, err := LoadPages(repoRoot)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

var (
	// pathPattern matches a repository path in a command or between backticks.
	pathPattern = regexp.MustCompile("(?:^|[\\s`\"=])" +
		"((?:api|cmd|config|controllers|docs|hack|internal|test|\\.ci)/[\\w./-]*\\w|go\\.mod|Makefile|\\.golangci\\.yml)")
	// apiTagPattern matches a release tag of the api module, which looks like a path.
	apiTagPattern     = regexp.MustCompile(`^api/v\d+\.\d+\.\d+(-rc\.\d+)?$`)
	makeTargetPattern = regexp.MustCompile("(?m)(?:^|[`(]|&& )make ([a-z][a-z0-9-]+)")
	testNamePattern   = regexp.MustCompile(`\bTest[A-Z]\w+`)
	storyFilePattern  = regexp.MustCompile("`(\\w+\\.txt)`")
)

// TestPaths verifies that every file and directory mentioned in the documentation exists.
func TestPaths(t *testing.T) {
	for _, page := range mustLoadPages(t) {
		for _, match := range pathPattern.FindAllStringSubmatch(useClone(page.Text), -1) {
			if _, err := os.Stat(filepath.Join(repoRoot, match[1])); err != nil && !apiTagPattern.MatchString(match[1]) {
				t.Errorf("%s names %s, which does not exist", page.Path, match[1])
			}
		}
	}
}

// TestTargets verifies that every make target mentioned in the documentation exists.
func TestTargets(t *testing.T) {
	known := listMakeTargets(t)
	for _, page := range mustLoadPages(t) {
		for _, match := range makeTargetPattern.FindAllStringSubmatch(page.Text, -1) {
			if !known[match[1]] {
				t.Errorf("%s mentions make %s, which the Makefile does not have", page.Path, match[1])
			}
		}
	}
}

// TestHelp verifies that `make help` describes the main targets.
func TestHelp(t *testing.T) {
	text := readMakefiles(t)
	for _, name := range []string{"demo", "test", "e2e", "bench", "soak", "lint", "generate", "images", "cluster-up", "cluster-down", "cluster-status"} {
		if !regexp.MustCompile(`(?m)^` + name + `:.*## \w`).MatchString(text) {
			t.Errorf("make help does not explain %s", name)
		}
	}
}

func listMakeTargets(t *testing.T) map[string]bool {
	t.Helper()
	known := map[string]bool{}
	for _, match := range regexp.MustCompile(`(?m)^([a-z][a-z0-9-]+):`).FindAllStringSubmatch(readMakefiles(t), -1) {
		known[match[1]] = true
	}
	return known
}

func readMakefiles(t *testing.T) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(repoRoot, "hack/make/*.mk"))
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, file := range append(files, filepath.Join(repoRoot, "Makefile")) {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		text.Write(content)
	}
	return text.String()
}

// listTests returns the names of all tests and story files.
func listTests(t *testing.T) map[string]bool {
	t.Helper()
	known := map[string]bool{}
	err := filepath.WalkDir(repoRoot, func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && strings.HasPrefix(entry.Name(), ".") && entry.Name() != "." && entry.Name() != "..":
			return filepath.SkipDir
		case strings.HasSuffix(file, ".txt"):
			known[entry.Name()] = true
		case strings.HasSuffix(file, "_test.go"):
			content, err := os.ReadFile(file)
			if err != nil {
				return err
			}
			for _, match := range regexp.MustCompile(`(?m)^func (Test\w+)\(`).FindAllSubmatch(content, -1) {
				known[string(match[1])] = true
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return known
}

// TestTestsExist verifies that every test and story file mentioned in the documentation exists.
func TestTestsExist(t *testing.T) {
	known := listTests(t)
	for _, page := range mustLoadPages(t) {
		mentionedNames := testNamePattern.FindAllString(page.Text, -1)
		for _, match := range storyFilePattern.FindAllStringSubmatch(page.Text, -1) {
			mentionedNames = append(mentionedNames, match[1])
		}
		for _, name := range mentionedNames {
			if !known[name] {
				t.Errorf("%s names %s, which does not exist", page.Path, name)
			}
		}
	}
}
