package plan

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// TestRulesAreNamedAsTheirFunctions verifies that the name in a log or a story leads to the rule's function.
func TestRulesAreNamedAsTheirFunctions(t *testing.T) {
	source, err := os.ReadFile("rules.go")
	if err != nil {
		t.Fatal(err)
	}
	entries := regexp.MustCompile(`\{"(\w+)", .*?(\w+)\)*\},`).FindAllStringSubmatch(string(source), -1)
	if len(entries) != len(rules) {
		t.Fatalf("found %d entries in rules.go, but there are %d rules", len(entries), len(rules))
	}
	for _, entry := range entries {
		if name, function := entry[1], entry[2]; !strings.EqualFold(name, function) {
			t.Errorf("the rule %s calls the function %s", name, function)
		}
	}
}
