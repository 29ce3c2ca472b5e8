package plan_test

import (
	"encoding/json"
	"go/parser"
	"go/token"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// decidePurely calls Next on a view and on a deep copy of it: equal arguments,
// equal decision, and neither is changed. Every story decides through it.
func decidePurely(t *testing.T, desired state.Desired, seen state.Observation) plan.Decision {
	t.Helper()
	deep := clone(t, seen)
	d := plan.Next(desired, seen)
	if diff := cmp.Diff(deep, seen, cmpopts.EquateEmpty()); diff != "" {
		t.Fatalf("Next changed what it was shown (-before +after):\n%s", diff)
	}
	if diff := cmp.Diff(d, plan.Next(desired, deep), cmpopts.EquateEmpty()); diff != "" {
		t.Fatalf("Next decided differently on equal arguments:\n%s", diff)
	}
	if d.Rule == "" || d.Reason == "" || d.Message == "" || (d.Action != nil) != (d.Outcome == plan.OutcomeAct) {
		t.Fatalf("a decision is incomplete: %+v", d)
	}
	requireFieldsMatchMessage(t, d)
	return d
}

// requireFieldsMatchMessage verifies that programs find the same advice in a decision's fields as people do in its message.
func requireFieldsMatchMessage(t *testing.T, d plan.Decision) {
	t.Helper()
	pending := d.PendingApproval
	if (pending != nil) != (d.Reason == reason.AwaitingApproval) || pending != nil && !strings.Contains(d.Message, "approve="+pending.Value()+".") {
		t.Fatalf("the pending approval is %+v, but the message is: %s", pending, d.Message)
	}
	offered := list.Map(replaceOffer.FindAllStringSubmatch(d.Message, -1), func(match []string) string { return match[1] })
	if list.JoinIDs(d.Replaceable) != list.Join(offered) {
		t.Fatalf("the replaceable members are %v, but the message is: %s", d.Replaceable, d.Message)
	}
}

var replaceOffer = regexp.MustCompile(`replace=(\w+) for `)

func clone(t *testing.T, seen state.Observation) state.Observation {
	t.Helper()
	text, err := json.Marshal(seen)
	if err != nil {
		t.Fatal(err)
	}
	var deep state.Observation
	if err := json.Unmarshal(text, &deep); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(seen, deep, cmpopts.EquateEmpty()); diff != "" {
		t.Fatalf("the copy is not whole:\n%s", diff)
	}
	return deep
}

// TestImports holds the planner to what it may know: no client, clock, logger
// or context.
func TestImports(t *testing.T) {
	may := []string{
		"cmp", "fmt", "maps", "slices", "strings",
		"github.com/quorate/quorate/api/reason",
		"github.com/quorate/quorate/internal/operator/plan/action",
		"github.com/quorate/quorate/internal/operator/plan/list",
		"github.com/quorate/quorate/internal/operator/plan/state",
		"github.com/quorate/quorate/internal/member/memberapi",
		"github.com/quorate/quorate/internal/lib/etcd",
	}
	var files []string
	for _, dir := range []string{".", "action", "list", "state", "../../../api/reason"} {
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
			if path, _ := strconv.Unquote(spec.Path.Value); !slices.Contains(may, path) {
				t.Errorf("%s imports %s", file, path)
			}
		}
	}
}

// TestDependencies looks at what comes with the imports.
func TestDependencies(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	for _, path := range strings.Fields(string(out)) {
		first, _, _ := strings.Cut(path, "/")
		ours := strings.HasPrefix(path, "github.com/quorate/quorate/")
		if strings.Contains(first, ".") && !ours || first == "net" || first == "log" || first == "context" {
			t.Errorf("the planner depends on %s", path)
		}
	}
}
