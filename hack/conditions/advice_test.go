package main

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const exemptionsFile = "testdata/without_cure.txt"

// TestAdviceCures verifies that a story or a test follows the advice of each reason, unless exemptionsFile names the reason.
// CONTRIBUTING.md describes both. For stories it reads the expected output, which their own tests verify.
func TestAdviceCures(t *testing.T) {
	cures, exemptions := findCures(t), readExemptions(t)
	known := map[string]bool{}
	for _, s := range sections {
		constants, err := s.readConstants(repoRoot)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range constants {
			id := s.table + "/" + c.value
			known[id] = true
			switch cause := exemptions[id]; {
			case s.table == "":
			case cures[id] == "" && cause == "":
				t.Errorf("no test follows the advice of %s: %s", id, c.advice)
			case cures[id] != "" && cause != "":
				t.Errorf("%s follows the advice of %s: remove it from %s", cures[id], id, exemptionsFile)
			case cause == "no action" && !noActionPattern.MatchString(c.advice):
				t.Errorf("%s is listed under \"no action\", but its advice is: %s", id, c.advice)
			}
		}
	}
	for file, story := range readFiles(t, "internal/operator/plan/testdata") {
		for _, blocked := range blockedPattern.FindAllStringSubmatch(story, -1) {
			if exemptions["cluster/"+blocked[1]] == "no action" {
				t.Errorf("cluster/%s is listed under \"no action\", but needs a person in %s", blocked[1], file)
			}
		}
	}
	for _, ids := range []map[string]string{cures, exemptions} {
		for id, where := range ids {
			if !known[id] {
				t.Errorf("there is no reason %s (%s)", id, where)
			}
		}
	}
}

var (
	noActionPattern = regexp.MustCompile(`^(None|Wait)\b`)
	followPattern   = regexp.MustCompile(`(?m)^# follow (\w+/(\w+))(?: in (\d+) steps)?: (.+)$`)
	// commandPattern matches a command of a story with the comments before it. Its groups are the command with its input, and the output.
	commandPattern = regexp.MustCompile(`(?:#.*\n|\n)*((?:.+\n)+?)----\n((?:.+\n)*)`)
	// lastDecisionPattern matches the last line of an output that is not indented, with the message below it.
	lastDecisionPattern = regexp.MustCompile(`(?m)^[^ (\n].*\n(?:[ (].*\n)*\z`)
	// healthyPattern matches a healthy decision in the stories of clusters, backups and their deletion, schedules and archives.
	healthyPattern = regexp.MustCompile(
		`^(Steady steady/Steady\n|Complete outcome=Complete|Remove DeletionStarted|Scheduled=true Scheduled( after=\w+)?\n|True Archiving:)`)
	blockedPattern = regexp.MustCompile(`(?m)^Blocked \w+/(\w+)`)
)

// findCures returns the file that follows the advice of each reason.
func findCures(t *testing.T) map[string]string {
	cures := map[string]string{}
	for file, story := range readFiles(t, "internal/operator/*/testdata/*.txt") {
		ids, err := checkStory(story)
		if err != nil {
			t.Errorf("%s: %v", file, err)
		}
		for _, id := range ids {
			cures[id] = file
		}
	}
	for file, source := range readFiles(t, "*_test.go") {
		if !strings.Contains(source, "advice.Follow(") {
			continue
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), file, source, 0)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(parsed) {
			if call, ok := node.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "advice.Follow" {
				cures[strings.Trim(types.ExprString(call.Args[1]), `"`)] = file
			}
		}
	}
	return cures
}

// checkStory returns the reasons in the "# follow" comments of a story, and an error for each that the story does not bear out.
func checkStory(story string) (ids []string, err error) {
	commands := commandPattern.FindAllStringSubmatch(story, -1)
	decision := func(i int) string {
		if i < 0 || i >= len(commands) {
			return ""
		}
		return lastDecisionPattern.FindString(commands[i][2])
	}
	startsOver := func(command []string) bool {
		return slices.Contains([]string{"new", "archived"}, strings.Fields(command[1])[0])
	}
	for i, command := range commands {
		for _, follow := range followPattern.FindAllStringSubmatch(command[0], -1) {
			id, reason, quote := follow[1], follow[2], follow[4]
			steps, _ := strconv.Atoi(cmp.Or(follow[3], "1"))
			ids = append(ids, id)
			switch before, after := decision(i-1), decision(i+steps-1); {
			case !regexp.MustCompile(`\b`+reason+`\b`).MatchString(before) || !strings.Contains(before, quote):
				err = errors.Join(err, fmt.Errorf("want %s with the advice %q, got: %s", id, quote, before))
			case steps == 0 || !healthyPattern.MatchString(after):
				err = errors.Join(err, fmt.Errorf("the advice of %s does not end healthy: %s", id, after))
			case slices.ContainsFunc(commands[i:i+steps], startsOver):
				err = errors.Join(err, fmt.Errorf("the story starts over before %s is cured", id))
			}
		}
	}
	return ids, err
}

// readExemptions returns the cause for which each reason in exemptionsFile needs no test.
func readExemptions(t *testing.T) map[string]string {
	text, err := os.ReadFile(exemptionsFile)
	if err != nil {
		t.Fatal(err)
	}
	causes := map[string]string{}
	for line := range strings.Lines(string(text)) {
		if id, cause, found := strings.Cut(strings.TrimSpace(line), ": "); found && line[0] != '#' {
			causes[id] = cause
		}
	}
	return causes
}

// TestLabelAloneIsNoCure verifies that a "# follow" comment counts only if the story around it shows the cure.
func TestLabelAloneIsNoCure(t *testing.T) {
	const story = "next\n----\nWait pause/Paused\n    Resume it.\n\n# follow cluster/Paused: Resume\nrun\nresume\n----\nSteady steady/Steady\n    Fine.\n"
	if ids, err := checkStory(story); err != nil || len(ids) != 1 {
		t.Fatalf("got %v, %v", ids, err)
	}
	for old, broken := range map[string]string{
		"pause/Paused": "pause/Other", "Resume it": "Wait", "Fine.\n": "Fine.\nWait pause/Paused\n", "run\n": "new\n", "Paused:": "Paused in 2 steps:",
	} {
		if _, err := checkStory(strings.Replace(story, old, broken, 1)); err == nil {
			t.Errorf("the story passes with %q", broken)
		}
	}
}
