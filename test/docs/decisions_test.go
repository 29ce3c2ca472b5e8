package docs

import (
	"path/filepath"
	"regexp"
	"testing"
)

// maxDecisionPages keeps the decisions grouped by subject.
const maxDecisionPages = 40

// decisionNumberPattern matches a reference to a decision by its number, also across the lines of a comment.
var decisionNumberPattern = regexp.MustCompile(`[Dd]ecisions?[\s/]+(0\d{3})\b`)

// listDecisions returns the numbers of all pages in docs/decisions.
func listDecisions(t *testing.T) map[string]bool {
	t.Helper()
	pages, err := filepath.Glob(filepath.Join(repoRoot, "docs/decisions/[0-9][0-9][0-9][0-9]-*.md"))
	if err != nil {
		t.Fatal(err)
	}

	numbers := map[string]bool{}
	for _, page := range pages {
		number := filepath.Base(page)[:4]
		if numbers[number] {
			t.Errorf("two decisions have the number %s", number)
		}
		numbers[number] = true
	}
	return numbers
}

// TestDecisionsAreFew verifies the number of pages in docs/decisions.
func TestDecisionsAreFew(t *testing.T) {
	if pages := len(listDecisions(t)); pages > maxDecisionPages {
		t.Errorf("docs/decisions has %d pages, more than %d. Add a decision to the page of its subject", pages, maxDecisionPages)
	}
}

// TestDecisionNumbersExist verifies the decisions that comments name by number.
func TestDecisionNumbersExist(t *testing.T) {
	known := listDecisions(t)
	references := 0

	walkSources(t, func(file, text string) {
		for _, match := range decisionNumberPattern.FindAllStringSubmatch(text, -1) {
			references++
			if !known[match[1]] {
				t.Errorf("%s names decision %s, which does not exist", file, match[1])
			}
		}
	})

	if references < 20 {
		t.Errorf("only %d references were found", references)
	}
}
