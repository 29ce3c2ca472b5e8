package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
)

const repoRoot = "../.."

// TestPage verifies that docs/conditions.md is up to date.
func TestPage(t *testing.T) {
	page, err := renderPage(repoRoot)
	if err != nil {
		t.Fatal(err)
	}
	committed, err := os.ReadFile(filepath.Join(repoRoot, "docs/conditions.md"))
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(page, committed) {
		t.Error("docs/conditions.md is out of date: run `make generate`")
	}
}

// TestReasonsAreDocumented verifies that every file that declares reasons or conditions belongs to a section of the page.
func TestReasonsAreDocumented(t *testing.T) {
	var sectionFiles []string
	for _, s := range sections {
		sectionFiles = append(sectionFiles, s.file())
	}
	declarationPattern := regexp.MustCompile(`(?m)^\t?(?:const )?(?:[Rr]eason|Condition)[A-Z]\w*(?: \w+)? += "`)
	// Code in these directories only reads reasons, or uses them inside messages.
	exemptDirs := []string{"internal/member/", "hack/", "test/"}
	for file, source := range readSources(t) {
		exempt := slices.ContainsFunc(exemptDirs, func(dir string) bool { return strings.HasPrefix(file, dir) })
		if declarationPattern.MatchString(source) && !slices.Contains(sectionFiles, file) && !exempt {
			t.Errorf("%s declares reasons or conditions, which belong into api/reason, or into a file that hack/conditions/page.go names", file)
		}
	}
}

// TestEveryReasonIsUsed verifies that non-test code uses every documented constant. The constants in api/reason have
// no prefix, and unrelated identifiers share their names, so only references of the form reason.X count for them. So do the
// reasons of backupformat, which the operator converts.
func TestEveryReasonIsUsed(t *testing.T) {
	declaration, identifier := regexp.MustCompile(`^\t?(?:const )?(\w+)(?: +[\w.]+)? += "`), regexp.MustCompile(`(?:reason\.)?\w+`)
	uses := map[string]int{}
	for _, source := range readSources(t) {
		for line := range strings.SplitSeq(source, "\n") {
			line, _, _ = strings.Cut(line, "//")
			for _, w := range identifier.FindAllString(line, -1) {
				uses[w]++
			}
			if declared := declaration.FindStringSubmatch(line); declared != nil {
				uses[declared[1]]--
			}
		}
	}
	checked := 0
	for _, s := range sections {
		constants, err := s.readConstants(repoRoot)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range constants {
			checked++
			name := c.name
			if s.table != "" {
				name = "reason." + name
			}
			if uses[name] <= 0 && (s.table == "" || !backupformat.Reason(c.value).IsKnown()) {
				t.Errorf("nothing uses %s: remove it", name)
			}
		}
	}
	if checked < 150 {
		t.Fatalf("only %d reasons were found: this test reads the wrong files", checked)
	}
}

// TestUndocumentedReason verifies that a reason without a well-formed comment causes an error that names it.
func TestUndocumentedReason(t *testing.T) {
	dir := t.TempDir()
	source := "package reason\n\nconst (\n\t// ReasonA: documented.\n\tReasonA = \"A\"\n\t// Something.\n\tReasonB = \"B\"\n)\n"
	if err := os.CopyFS(dir, fstest.MapFS{"api/reason/a.go": {Data: []byte(source)}}); err != nil {
		t.Fatal(err)
	}
	_, err := section{table: "a"}.readConstants(dir)
	if err == nil || !strings.Contains(err.Error(), "ReasonB") {
		t.Errorf("got %v, want an error that names ReasonB", err)
	}
}

// TestEveryAdviceIsDocumented verifies that the page has each entry of the catalog once, with its command.
func TestEveryAdviceIsDocumented(t *testing.T) {
	var page bytes.Buffer
	if err := renderAdvice(&page, repoRoot); err != nil {
		t.Fatal(err)
	}
	for _, a := range advice.Catalog() {
		if strings.Count(page.String(), "\n#### "+a.Name+"\n") != 1 || !strings.Contains(page.String(), a.In(advice.Scope{}).Command) {
			t.Errorf("the page lacks %s: declare it once, in a var block of catalog_*.go, under its own name", a.Name)
		}
	}
}

func TestFormatAdvice(t *testing.T) {
	a := advice.Advice{
		Name: "Wipe", Text: "Set spec.a.b to <x>, or `spec.c`. This deletes *.", Command: "kubectl delete pvc NAME", DeletesData: true,
		Link: "https://github.com/quorate/quorate/blob/main/docs/restore.md#during-a-move",
	}
	const want = "\n#### Wipe\n\n**Deletes data.** Set `spec.a.b` to &lt;x>, or `spec.c`. This deletes \\*. " +
		"See [restore.md#during-a-move](restore.md#during-a-move).\n\n```sh\nkubectl delete pvc NAME\n```\n"
	if got := formatAdvice(a); got != want {
		t.Errorf("got %q", got)
	}
}

// readSources returns the contents of the project's non-test Go files, by path.
func readSources(t *testing.T) map[string]string {
	t.Helper()
	return readFiles(t, "*.go", ":!*_test.go")
}

// readFiles returns the contents of the project's files that match git's pathspecs, by path.
func readFiles(t *testing.T, pathspecs ...string) map[string]string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "git", append([]string{"ls-files", "--cached", "--others", "--exclude-standard"}, pathspecs...)...)
	cmd.Dir = repoRoot
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	contents := map[string]string{}
	for file := range strings.FieldsSeq(string(out)) {
		source, err := os.ReadFile(filepath.Join(repoRoot, file))
		if os.IsNotExist(err) {
			continue // The file was moved, and the move is not staged yet.
		}
		if err != nil {
			t.Fatal(err)
		}
		contents[file] = string(source)
	}
	return contents
}
