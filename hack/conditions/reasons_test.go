package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestReasonsAreConstants verifies that the reasons of the page are the constants of api/reason, with one row for each paragraph.
func TestReasonsAreConstants(t *testing.T) {
	const page = "docs/conditions.md"
	rows := map[string]int{}
	tables := regexp.MustCompile(`(?m)^\| Reason \|.*\n(\|.*\n)+`).FindAllString(readFiles(t, page)[page], -1)
	for _, row := range regexp.MustCompile("(?m)^\\| `(\\w+)` \\| .+ \\|$").FindAllStringSubmatch(strings.Join(tables, ""), -1) {
		rows[row[1]]++
	}
	for _, c := range mustParseConstants(t, "api/reason") {
		if want := strings.Count(c.doc, "\n\n") + 1; rows[c.name] != want {
			t.Errorf("reason.%s has %d rows in %s, want %d: check its value, its file and the labels in its comment", c.name, rows[c.name], page, want)
		}
		delete(rows, c.name)
	}
	for name := range rows {
		t.Errorf("%s is no constant in api/reason", name)
	}
}

// TestJobReasonsAreMapped verifies that the operator knows every reason of a Job's containers, and lets a Job choose no other.
func TestJobReasonsAreMapped(t *testing.T) {
	reported := map[string]bool{}
	const file = "internal/backup/backupformat/reason.go"
	for _, declared := range regexp.MustCompile(`= declare\w+\("(\w+)"\)`).FindAllStringSubmatch(readFiles(t, file)[file], -1) {
		reported[declared[1]] = true
	}
	for _, source := range readFiles(t, "internal/member/restore") {
		for _, use := range regexp.MustCompile(`memberapi\.Reason(\w+)`).FindAllStringSubmatch(source, -1) {
			reported[use[1]] = true
		}
	}
	checkMapping(t, "job", reported, "", func(r string) reason.Reason { return backupplan.JobReason(backupformat.Reason(r)) })
}

// TestMemberReasonsAreMapped verifies the same for the reports of an agent.
func TestMemberReasonsAreMapped(t *testing.T) {
	reported := map[string]bool{}
	for _, c := range mustParseConstants(t, "internal/member/memberapi") {
		if strings.HasSuffix(c.file, "/report.go") && strings.HasPrefix(c.name, "Reason") {
			reported[c.value] = true
		}
	}
	checkMapping(t, "member", reported, reason.MemberCannotStart, func(r string) reason.Reason {
		return state.Member{Agent: &memberapi.Report{Reason: memberapi.Reason(r)}}.RefusalReason()
	})
}

// checkMapping verifies that convert maps the reported values into a table of the page, and all others to unknown.
func checkMapping(t *testing.T, table string, reported map[string]bool, unknown reason.Reason, convert func(string) reason.Reason) {
	t.Helper()
	constants, err := sections[slices.IndexFunc(sections, func(s section) bool { return s.table == table })].readConstants(repoRoot)
	if err != nil {
		t.Fatal(err)
	}
	for value := range reported {
		if got := convert(value); !slices.ContainsFunc(constants, func(c constant) bool { return c.value == string(got) }) {
			t.Errorf("%s becomes %q, which is not in the table %s", value, got, table)
		}
	}
	for _, c := range append(mustParseConstants(t, "api/reason"), constant{}, constant{value: "FromLaterRelease"}, constant{value: "not a reason!"}) {
		if got := convert(c.value); !reported[c.value] && got != unknown {
			t.Errorf("%q becomes %q, want %q", c.value, got, unknown)
		}
	}
}

func mustParseConstants(t *testing.T, dir string) []constant {
	t.Helper()
	constants, err := parseConstants(repoRoot, dir)
	if err != nil {
		t.Fatal(err)
	}
	return constants
}
