package sim

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// plannerDir is the directory of package plan, relative to this package.
const plannerDir = ".."

// plantedSource is the file that plant adds to each package that has a mutant. %s is the package name.
const plantedSource = `package %s

import "os"

var enabledMutant = os.Getenv("PLANTED")

func planted(name string) bool { return enabledMutant == name }
`

// TestMutantRowsMatchSource verifies that the text to replace occurs exactly once for every row of the mutant tables.
// It compiles nothing, so it runs in every tier.
func TestMutantRowsMatchSource(t *testing.T) {
	t.Parallel()
	if _, err := applyMutants(); err != nil {
		t.Errorf("update these rows to match the planner's source:\n%v", err)
	}
}

// runStories runs one story file with the named mutant enabled, and reports whether it failed.
func runStories(binary, mutant, file string) (out string, failed bool) {
	c := exec.Command(binary, "-test.run", "^TestStories$/^"+file+"$")
	c.Dir, c.Env = plannerDir, append(os.Environ(), "PLANTED="+mutant)
	text, err := c.CombinedOutput()
	return string(text), err != nil
}

// applyMutants applies all rows in order and returns the mutated sources, by path relative to plannerDir. It skips each
// row whose file is unreadable or does not contain oldText exactly once, and returns an error that lists all such rows.
func applyMutants() (map[string]string, error) {
	sources := map[string]string{}
	var errs []error
	for _, m := range slices.Concat(storyMutants, mutants) {
		source, ok := sources[m.file]
		if !ok {
			content, err := os.ReadFile(filepath.Join(plannerDir, m.file))
			if err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", m.name, err))
				continue
			}
			source = string(content)
		}
		if n := strings.Count(source, m.oldText); n != 1 {
			errs = append(errs, fmt.Errorf("%s: %q occurs %d times in %s, want once", m.name, m.oldText, n, m.file))
			continue
		}
		sources[m.file] = strings.Replace(source, m.oldText, m.newText, 1)
	}
	return sources, errors.Join(errs...)
}

// plant builds a binary that contains all mutants, with the given go subcommand and arguments, and returns its path.
// The environment variable PLANTED enables one mutant at run time.
func plant(t *testing.T, command string, args ...string) string {
	t.Helper()
	// Go's test cache tracks only the files that this process accesses, not those that the compiler reads.
	for _, dir := range []string{plannerDir, "../../../lib", "../../../member/memberapi"} {
		requireNoError(t, filepath.WalkDir(dir, func(_ string, _ fs.DirEntry, err error) error { return err }))
	}
	sources, err := applyMutants()
	requireNoError(t, err)
	for _, file := range slices.Sorted(maps.Keys(sources)) {
		parsed, err := parser.ParseFile(token.NewFileSet(), file, sources[file], parser.PackageClauseOnly)
		requireNoError(t, err)
		sources[filepath.Join(filepath.Dir(file), "planted.go")] = fmt.Sprintf(plantedSource, parsed.Name.Name)
	}
	binary := filepath.Join(t.TempDir(), "planted")
	build := exec.Command("go", append([]string{command, "-overlay", writeOverlay(t, sources), "-o", binary}, args...)...)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, out)
	}
	return binary
}

// writeOverlay writes sources to a temporary directory and returns the path of a file for the go command's -overlay flag.
func writeOverlay(t *testing.T, sources map[string]string) string {
	t.Helper()
	root, err := filepath.Abs(plannerDir)
	requireNoError(t, err)
	dir := t.TempDir()
	replacements := map[string]string{}
	for file, source := range sources {
		path := filepath.Join(dir, url.PathEscape(file)) // A file may be outside the planner's directory.
		requireNoError(t, os.WriteFile(path, []byte(source), 0o600))
		replacements[filepath.Join(root, file)] = path
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replacements})
	requireNoError(t, err)
	overlayPath := filepath.Join(dir, "overlay.json")
	requireNoError(t, os.WriteFile(overlayPath, overlay, 0o600))
	return overlayPath
}

// runExplore explores one scenario with the named mutant enabled, and reports whether it found a violation.
func runExplore(t *testing.T, binary, mutant, scenario string) (out string, violated bool) {
	t.Helper()
	c := exec.Command(binary, strings.Fields("-skip-status "+scenario)...)
	c.Env = append(os.Environ(), "PLANTED="+mutant)
	text, err := c.CombinedOutput()
	out = string(text)
	violated = strings.Contains(out, "a promise is broken")
	if err != nil && !violated {
		t.Fatalf("explore %s with %q: %v\n%s", scenario, mutant, err, out)
	}
	return out, violated
}

func requireNoError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
