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
)

const root = "../.."

// TestPage: docs/conditions.md is what the code says.
func TestPage(t *testing.T) {
	page, err := write(root)
	if err != nil {
		t.Fatal(err)
	}
	kept, err := os.ReadFile(filepath.Join(root, "docs/conditions.md"))
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(page, kept) {
		t.Error("docs/conditions.md is not what the code says: run `make generate`")
	}
}

// TestReasonsAreDocumented: a reason or a condition that is declared somewhere else would be missing on the page.
func TestReasonsAreDocumented(t *testing.T) {
	var listed []string
	for _, s := range sections {
		listed = append(listed, s.files...)
	}
	declared := regexp.MustCompile(`(?m)^\t?(?:const )?(?:[Rr]eason|Condition)[A-Z]\w*(?: \w+)? += "`)
	others := []string{"internal/member/", "internal/member/memberapi/", "internal/member/memberclient/", "internal/plugin/", "hack/", "test/"} // in messages, or to be read
	for file, source := range sources(t) {
		foreign := slices.ContainsFunc(others, func(folder string) bool { return strings.HasPrefix(file, folder) })
		if declared.MatchString(source) && !slices.Contains(listed, file) && !foreign {
			t.Errorf("%s declares reasons or conditions, and is in no section of hack/conditions/page.go", file)
		}
	}
}

// TestEveryReasonIsUsed: what nothing says is not explained either.
func TestEveryReasonIsUsed(t *testing.T) {
	declaration, word := regexp.MustCompile(`^\t?(?:const )?(\w+)(?: +[\w.]+)? += "`), regexp.MustCompile(`\w+`)
	uses := map[string]int{}
	for _, source := range sources(t) {
		for _, line := range strings.Split(source, "\n") {
			line, _, _ = strings.Cut(line, "//")
			for _, w := range word.FindAllString(line, -1) {
				uses[w]++
			}
			if declared := declaration.FindStringSubmatch(line); declared != nil {
				uses[declared[1]]--
			}
		}
	}
	checked := 0
	for _, s := range sections {
		all, err := s.read(root)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range all {
			checked++
			if uses[c.name] <= 0 {
				t.Errorf("nothing uses %s: remove it", c.name)
			}
		}
	}
	if checked < 150 {
		t.Fatalf("only %d reasons were found: this test reads the wrong files", checked)
	}
}

// TestSilent: a reason without a comment is refused by name.
func TestSilent(t *testing.T) {
	folder := t.TempDir()
	source := "package a\n\nconst (\n\t// ReasonA: it is told.\n\tReasonA = \"A\"\n\t// Something.\n\tReasonB = \"B\"\n)\n"
	if err := os.WriteFile(filepath.Join(folder, "a.go"), []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := section{files: []string{"a.go"}, names: reasons}.read(folder)
	if err == nil || !strings.Contains(err.Error(), "ReasonB") {
		t.Errorf("got %v, want an error that names ReasonB", err)
	}
}

// sources are the project's Go files, without tests, by path.
func sources(t *testing.T) map[string]string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "git", "ls-files", "--cached", "--others", "--exclude-standard", "*.go")
	cmd.Dir = root
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	for _, file := range strings.Fields(string(out)) {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		source, err := os.ReadFile(filepath.Join(root, file))
		if os.IsNotExist(err) {
			continue // moved, and not added yet
		}
		if err != nil {
			t.Fatal(err)
		}
		all[file] = string(source)
	}
	return all
}
