package docs

import (
	"regexp"
	"strings"
	"testing"
)

// maxGuideWords leaves some room above the 1,400 words that a guide should have at most.
const maxGuideWords = 1500

// countWords leaves out code blocks, so that no limit discourages examples and their output.
func countWords(t *testing.T, path string) int {
	t.Helper()
	return len(strings.Fields(removeCodeBlocks(readRepoFile(t, path))))
}

// TestGuidesAreShort verifies the length of every page that docs/README.md lists before the reference.
func TestGuidesAreShort(t *testing.T) {
	index, _, _ := strings.Cut(readRepoFile(t, "docs/README.md"), "\n## Reference\n")
	guides := regexp.MustCompile(`(?m)^- \[.+?\]\((.+?\.md)\)`).FindAllStringSubmatch(index, -1)
	if len(guides) < 20 {
		t.Fatalf("only %d guides were found", len(guides))
	}
	for _, guide := range guides {
		if words := countWords(t, "docs/"+guide[1]); words > maxGuideWords {
			t.Errorf("docs/%s has %d words, more than %d. Remove what few readers need", guide[1], words, maxGuideWords)
		}
	}
}

// TestReferencePagesAreShort verifies the length of the reference pages that people read from top to bottom.
func TestReferencePagesAreShort(t *testing.T) {
	for _, page := range []struct {
		path     string
		maxWords int
		advice   string
	}{
		{"docs/limits.md", 3000, "Move a limit to the guide where a user meets it, or a corner case to its page in docs/decisions"},
		{"docs/benchmarks.md", 1700, "Keep one figure for each benchmark"},
	} {
		if words := countWords(t, page.path); words > page.maxWords {
			t.Errorf("%s has %d words, more than %d. %s", page.path, words, page.maxWords, page.advice)
		}
	}
}
