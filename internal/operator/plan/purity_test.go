package plan_test

import (
	"encoding/json"
	"go/parser"
	"go/token"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// decideAndCheckPurity calls Next on an observation and on a deep copy of it. It verifies that the decisions are equal
// and complete, and that Next does not modify its input. Every story decides through it.
func decideAndCheckPurity(t *testing.T, desired state.Desired, observation state.Observation) decision.Decision {
	t.Helper()
	clone := deepCopy(t, observation)
	d := plan.Next(desired, observation)
	if diff := semanticDiff(clone, observation); diff != "" {
		t.Fatalf("Next modified the observation (-before +after):\n%s", diff)
	}
	if diff := semanticDiff(d, plan.Next(desired, clone)); diff != "" {
		t.Fatalf("Next decided differently on equal arguments:\n%s", diff)
	}
	if d.Rule == "" || d.Reason == "" || len(d.Message.Cause) == 0 || d.Outcome == decision.OutcomeBlocked && len(d.Message.Advice) == 0 ||
		(d.Action != nil) != (d.Outcome == decision.OutcomeAct) {
		t.Fatalf("a decision is incomplete: %+v", d)
	}
	requireFieldsMatchMessage(t, d)
	return d
}

// semanticDiff treats nil and empty as equal. It calls cmp only for a difference, because cmp would take most of the stories' time.
func semanticDiff(a, b any) string {
	if equality.Semantic.DeepEqual(a, b) {
		return ""
	}
	return cmp.Diff(a, b, cmpopts.EquateEmpty())
}

// requireFieldsMatchMessage verifies that programs find the same advice in a decision's fields as people do in its message.
func requireFieldsMatchMessage(t *testing.T, d decision.Decision) {
	t.Helper()
	pending, text := d.PendingApproval, d.Message.String()
	if (pending != nil) != (d.Reason == reason.AwaitingApproval) || pending != nil && !strings.Contains(text, "approve="+pending.Value()+"`") {
		t.Fatalf("the pending approval is %+v, but the message is: %s", pending, text)
	}
	for _, id := range d.Replaceable {
		if !strings.Contains(text, "replace="+id.String()+".") {
			t.Fatalf("the replaceable members are %v, but the message is: %s", d.Replaceable, text)
		}
	}
}

func deepCopy(t *testing.T, observation state.Observation) state.Observation {
	t.Helper()
	encoded, err := json.Marshal(observation)
	if err != nil {
		t.Fatal(err)
	}
	var clone state.Observation
	if err := json.Unmarshal(encoded, &clone); err != nil {
		t.Fatal(err)
	}
	if diff := semanticDiff(observation, clone); diff != "" {
		t.Fatalf("the copy is incomplete:\n%s", diff)
	}
	return clone
}

// TestImports verifies that the planner imports no client, clock, logger or context.
func TestImports(t *testing.T) {
	allowed := []string{
		"cmp", "fmt", "maps", "math", "slices", "strings",
		"github.com/quorate/quorate/api/reason",
		"github.com/quorate/quorate/internal/member/memberapi",
		"github.com/quorate/quorate/internal/member/memberapi/hashvote",
		"github.com/quorate/quorate/internal/lib/advice",
		"github.com/quorate/quorate/internal/lib/message",
		"github.com/quorate/quorate/internal/lib/etcd",
		"github.com/quorate/quorate/internal/lib/etcdsettings",
		"github.com/quorate/quorate/internal/lib/timeline",
	}
	packages := []string{
		"action", "list", "state", "decision", "objects", "certificates", "membership", "rollout", "maintenance", "lifecycle", "coldstart", "recovery",
	}
	for _, name := range packages {
		allowed = append(allowed, "github.com/quorate/quorate/internal/operator/plan/"+name)
	}
	var files []string
	for _, dir := range append(packages, ".", "../../../api/reason", "../../member/memberapi/hashvote") {
		found, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil || len(found) == 0 {
			t.Fatalf("no files in %s: %v", dir, err)
		}
		files = append(files, found...)
	}
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ImportsOnly)
		if err != nil {
			t.Fatal(err)
		}
		for _, spec := range parsed.Imports {
			if path, _ := strconv.Unquote(spec.Path.Value); !slices.Contains(allowed, path) {
				t.Errorf("%s imports %s", file, path)
			}
		}
	}
}

// TestDependencies verifies that the planner has no transitive dependency on another module, or on net, log or context.
func TestDependencies(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	for path := range strings.FieldsSeq(string(out)) {
		root, _, _ := strings.Cut(path, "/")
		inModule := strings.HasPrefix(path, "github.com/quorate/quorate/")
		if strings.Contains(root, ".") && !inModule || root == "net" || root == "log" || root == "context" {
			t.Errorf("the planner depends on %s", path)
		}
	}
}
