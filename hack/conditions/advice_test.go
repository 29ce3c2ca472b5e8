package main

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/advice"
)

const outsideFiles = "hack/conditions/testdata/outside/*.txt"

// TestEveryAdviceIsFollowed verifies that a story or a Go test follows each entry of the catalog, unless outsideFiles list it.
// CONTRIBUTING.md describes all three. For stories it reads the expected output, which their own tests verify.
func TestEveryAdviceIsFollowed(t *testing.T) {
	followed, listed := findStories(t), readOutside(t)
	maps.Copy(followed, findGoTests(t))
	for _, a := range advice.Catalog() {
		if err := checkCoverage(a, followed[a.Name], listed[a.Name]); err != nil {
			t.Errorf("%s: %v", a.Name, err)
		}
	}
	for _, files := range []map[string]string{followed, listed} {
		for name, file := range files {
			if advice.Lookup(name).Name == "" {
				t.Errorf("%s: there is no advice %s", file, name)
			}
		}
	}
}

// checkCoverage takes the files that follow and that list an advice, each of which may be "".
func checkCoverage(a advice.Advice, followedBy, listedIn string) error {
	switch {
	case followedBy != "" && listedIn != "":
		return fmt.Errorf("%s follows it, so remove it from %s", followedBy, listedIn)
	case followedBy == "" && changesSomething(a):
		return errors.New("no test runs its command")
	case followedBy == "" && listedIn == "":
		return fmt.Errorf("no test follows it, and %s do not list it", outsideFiles)
	default:
		return nil
	}
}

// readingPattern matches a command that changes nothing in a cluster. What `kubectl edit` changes, only the user knows.
var readingPattern = regexp.MustCompile(`^kubectl (?:-n \S+ )?(?:get|describe|logs|events|wait|edit) |` +
	`^kubectl quorate (?:-n \S+ )?(?:status|top|usage|backups|etcdctl \S+ -- (?:get|snapshot save)) `)

func changesSomething(a advice.Advice) bool {
	return a.Command != "" && slices.ContainsFunc(strings.Split(a.Command, " && "), func(part string) bool { return !readingPattern.MatchString(part) })
}

// readOutside returns the file that lists each advice.
func readOutside(t *testing.T) map[string]string {
	listed := map[string]string{}
	for file, text := range readFiles(t, outsideFiles) {
		for line := range strings.Lines(text) {
			name, why, _ := strings.Cut(strings.TrimSpace(line), ": ")
			switch {
			case name == "" || name[0] == '#':
				continue
			case why == "":
				t.Errorf("%s: want \"Name: why only the outside can do it\", got %q", file, line)
			case listed[name] != "":
				t.Errorf("%s and %s both list %s", file, listed[name], name)
			}
			listed[name] = file
		}
	}
	return listed
}

// findGoTests returns a file that follows each advice. If the command changes something, the file must run a printed command.
func findGoTests(t *testing.T) map[string]string {
	followed := map[string]string{}
	for file, source := range readFiles(t, "*_test.go") {
		if !strings.Contains(source, "cure.Follow(") {
			continue
		}
		for node := range ast.Preorder(parseSource(t, file, source)) {
			if call, ok := node.(*ast.CallExpr); ok && selectedName(call.Fun, "cure") == "Follow" {
				name := selectedName(call.Args[1], "advice")
				if name == "" {
					t.Errorf("%s: the argument of cure.Follow must have the form advice.Name", file)
				} else if !changesSomething(advice.Lookup(name)) || strings.Count(source, ".Command(") > strings.Count(source, "exec.Command(") {
					followed[name] = file
				}
			}
		}
	}
	return followed
}

// findStories returns a story file that follows each advice.
func findStories(t *testing.T) map[string]string {
	followed := map[string]string{}
	for file, story := range readFiles(t, "internal/operator/*/testdata/*.txt") {
		names, err := checkStory(story)
		if err != nil {
			t.Errorf("%s: %v", file, err)
		}
		for _, name := range names {
			followed[name] = file
		}
	}
	return followed
}

var (
	followPattern = regexp.MustCompile(`(?m)^# follow (.+?)(?: in (\d+) steps)?$`)
	// commandPattern matches a command of a story with the comments before it. Its groups are the command with its input, and the output.
	commandPattern = regexp.MustCompile(`(?:#.*\n|\n)*((?:.+\n)+?)----\n((?:.+\n)*)`)
	// lastDecisionPattern matches the last line of an output that is not indented, with the message below it.
	lastDecisionPattern = regexp.MustCompile(`(?m)^[^ (\n].*\n(?:[ (].*\n)*\z`)
	// healthyPattern matches a healthy decision in the stories of clusters, backups and their deletion, schedules and archives.
	healthyPattern = regexp.MustCompile(
		`^(Steady reportSteady/Steady\n|Complete outcome=Complete|Remove DeletionStarted|Scheduled=true Scheduled( after=\w+)?\n|True Archiving:)`)
)

// checkStory returns the names in the "# follow" comments of a story, and an error for each that the story does not bear out.
func checkStory(story string) (names []string, err error) {
	commands := commandPattern.FindAllStringSubmatch(story, -1)
	for i, command := range commands {
		for _, follow := range followPattern.FindAllStringSubmatch(command[0], -1) {
			steps, _ := strconv.Atoi(cmp.Or(follow[2], "1"))
			names = append(names, follow[1])
			if i == 0 || steps == 0 || i+steps > len(commands) {
				err = errors.Join(err, fmt.Errorf("the story lacks the steps for %s", follow[1]))
			} else {
				err = errors.Join(err, checkSteps(follow[1], commands[i-1][2], commands[i:i+steps]))
			}
		}
	}
	return names, err
}

// checkSteps takes the output before the steps, and the steps as matches of commandPattern.
func checkSteps(name, output string, steps [][]string) error {
	hasLine := func(pattern string) bool {
		return slices.ContainsFunc(steps, func(step []string) bool { return regexp.MustCompile(pattern).MatchString(step[1]) })
	}
	switch given, before, after := "- "+name+": ", lastDecisionPattern.FindString(output), lastDecisionPattern.FindString(steps[len(steps)-1][2]); {
	case !strings.Contains(before, given):
		return fmt.Errorf("want the advice %s, got: %s", name, before)
	case changesSomething(advice.Lookup(name)) && !hasLine(`(?m)^advised `+regexp.QuoteMeta(name)+`\b`):
		return fmt.Errorf("the story lacks the line \"advised %s\"", name)
	case !healthyPattern.MatchString(after) || strings.Contains(after, given):
		return fmt.Errorf("the advice %s does not end healthy: %s", name, after)
	case hasLine(`^(new|archived)\b`):
		return fmt.Errorf("the story starts over before the advice %s has cured it", name)
	default:
		return nil
	}
}

// TestLabelAloneIsNoCure verifies that a "# follow" comment counts only if the story around it shows the cure.
func TestLabelAloneIsNoCure(t *testing.T) {
	const story = "next\n----\nWait stopIfPaused/Paused\n    Paused.\n    - Resume: Do it.\n\n" +
		"# follow Resume\nrun\nadvised Resume\n----\nSteady reportSteady/Steady\n    Fine.\n"
	if names, err := checkStory(story); err != nil || len(names) != 1 {
		t.Fatalf("got %v, %v", names, err)
	}
	for _, change := range [][2]string{
		{"- Resume", "- Wake"},
		{"advised Resume", "cluster paused=false"},
		{"advised Resume", "advised ResumeSchedule"},
		{"Fine.\n", "Fine.\nWait stopIfPaused/Paused\n"}, // The command does nothing.
		{"Fine.\n", "Fine.\n    - Resume: Do it.\n"},
		{"run\n", "new\n"},
		{"follow Resume", "follow Resume in 2 steps"},
	} {
		if _, err := checkStory(strings.Replace(story, change[0], change[1], 1)); err == nil {
			t.Errorf("the story passes with %q", change[1])
		}
	}
}

// TestListIsNoCureForCommands verifies that only an advice whose command changes nothing can be left to the outside.
func TestListIsNoCureForCommands(t *testing.T) {
	for _, a := range []advice.Advice{advice.Resume, advice.DeleteKeys, advice.RestoreFromDatabase, advice.ReplaceLostCAs, advice.BackUpWithoutQuorum} {
		if checkCoverage(a, "", "list") == nil {
			t.Errorf("%s may be listed", a.Name)
		}
	}
	if err := checkCoverage(advice.ShowUsage, "", "list"); err != nil {
		t.Error(err)
	}
	if checkCoverage(advice.ShowUsage, "", "") == nil || checkCoverage(advice.ShowUsage, "story", "list") == nil {
		t.Error("want an error for an advice that is neither followed nor listed, and for one that is both")
	}
}
