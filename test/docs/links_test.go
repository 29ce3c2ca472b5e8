package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	linkPattern = regexp.MustCompile(`\]\(([^)#]*)(?:#([^)]*))?\)`)
	// sourceLinkPattern matches a page in a comment, in an address of this repository, or in a call of DocsURL.
	sourceLinkPattern = regexp.MustCompile(`(?:[^\w/]docs/|quorate/blob/main/docs/|DocsURL\(")([\w/-]+\.md)(?:#([\w-]+))?`)
	sourceFilePattern = regexp.MustCompile(`\.(go|tsx?|ya?ml|json|tpl|txt|lua|sh|mk|md)$`)
	headingPattern    = regexp.MustCompile(`\n#+ (.+)`)
	// punctuationPattern matches the characters that GitHub omits from the anchor of a heading.
	punctuationPattern = regexp.MustCompile(`[^\w -]`)
)

// TestLinks verifies that the file and the anchor of every relative link exist.
func TestLinks(t *testing.T) {
	for _, page := range mustLoadPages(t) {
		for _, match := range linkPattern.FindAllStringSubmatch(removeCodeBlocks(page.Text), -1) {
			switch file, anchor := match[1], match[2]; {
			case file == "":
				checkLink(t, page.Path, page.Path, anchor)
			case !strings.Contains(file, "://"):
				checkLink(t, page.Path, filepath.Join(filepath.Dir(page.Path), file), anchor)
			}
		}
	}
}

// TestLinksInSources verifies the links to the documentation in messages, comments, alerts, charts and samples.
func TestLinksInSources(t *testing.T) {
	links := 0
	walkSources(t, func(file, text string) {
		for line := range strings.Lines(text) {
			if !strings.Contains(line, ".md") { // The pattern is too slow for every line of the repository.
				continue
			}
			for _, match := range sourceLinkPattern.FindAllStringSubmatch(line, -1) {
				checkLink(t, file, "docs/"+match[1], match[2])
				links++
			}
		}
	})
	if links < 100 {
		t.Errorf("only %d links were found", links)
	}
}

// TestPrintedLinks verifies that the links in the messages and alerts of earlier releases still have their targets.
func TestPrintedLinks(t *testing.T) {
	const list = "test/docs/testdata/printed_links.txt"

	for line := range strings.Lines(readRepoFile(t, list)) {
		if strings.HasPrefix(line, "#") {
			continue
		}

		page, anchor, _ := strings.Cut(strings.TrimSpace(line), "#")
		checkLink(t, list, "docs/"+page, anchor)
	}
}

// walkSources calls visit with the path and the text of each source file outside docs.
func walkSources(t *testing.T, visit func(file, text string)) {
	t.Helper()
	for _, dir := range []string{"CHANGELOG.md", "SECURITY.md", "api", "charts", "cmd", "config", "controllers", "hack", "internal", "test"} {
		err := fs.WalkDir(os.DirFS(repoRoot), dir, func(file string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.IsDir() && (entry.Name() == "node_modules" || strings.HasPrefix(entry.Name(), ".")):
				return fs.SkipDir
			case !entry.IsDir() && sourceFilePattern.MatchString(file):
				visit(file, readRepoFile(t, file))
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func checkLink(t *testing.T, source, target, anchor string) {
	t.Helper()
	if _, err := os.Stat(filepath.Join(repoRoot, target)); err != nil {
		t.Errorf("%s links to %s, which does not exist", source, target)
	} else if anchor != "" && strings.HasSuffix(target, ".md") && !hasAnchor(readRepoFile(t, target), anchor) {
		t.Errorf("%s links to %s#%s, but that page has no such heading", source, target, anchor)
	}
}

func removeCodeBlocks(text string) string {
	var prose strings.Builder
	for i, part := range strings.Split(text, "```") {
		if i%2 == 0 {
			prose.WriteString(part)
		}
	}
	return prose.String()
}

func hasAnchor(text, anchor string) bool {
	headings := headingPattern.FindAllStringSubmatch("\n"+removeCodeBlocks(text), -1)
	return strings.Contains(text, `<a id="`+anchor+`">`) || slices.ContainsFunc(headings, func(match []string) bool {
		return strings.ReplaceAll(punctuationPattern.ReplaceAllString(strings.ToLower(match[1]), ""), " ", "-") == anchor
	})
}
