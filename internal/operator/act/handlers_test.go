package act

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/internal/operator/plan/action"
)

// TestEveryActionHasAHandler verifies that each type of package action has exactly one handler, and describes itself
// by the name of its type.
func TestEveryActionHasAHandler(t *testing.T) {
	var handled []string
	for _, h := range handlers {
		handled = append(handled, h.actionType.Name())
		if name := describeType(h.actionType).Name; name != h.actionType.Name() {
			t.Errorf("action.%s describes itself as %q", h.actionType.Name(), name)
		}
	}
	slices.Sort(handled)
	if diff := cmp.Diff(listActionTypes(t), handled); diff != "" {
		t.Errorf("each action needs one entry in handlers.go (-declared +handled):\n%s", diff)
	}
}

// TestActionsThatAllowTheCache makes it visible in a review when an action skips the second observation.
func TestActionsThatAllowTheCache(t *testing.T) {
	const golden = "testdata/allow_cached.txt"
	var got []string
	for _, h := range handlers {
		if d := describeType(h.actionType); d.AllowCached {
			got = append(got, d.Name)
		}
	}
	slices.Sort(got)
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Fields(string(want)), got); diff != "" {
		t.Errorf("the actions with AllowCached differ from %s. Add one only if it is harmless on a stale observation (-file +code):\n%s", golden, diff)
	}
}

func describeType(actionType reflect.Type) action.Description {
	return action.Describe(reflect.Zero(actionType).Interface().(action.Action))
}

// listActionTypes returns the sorted names of all types with a describe method. Reflection cannot list a package's types.
func listActionTypes(t *testing.T) (names []string) {
	t.Helper()
	paths, err := filepath.Glob("../plan/action/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			if method, ok := decl.(*ast.FuncDecl); ok && method.Recv != nil && method.Name.Name == "describe" {
				names = append(names, types.ExprString(method.Recv.List[0].Type))
			}
		}
	}
	slices.Sort(names)
	return names
}
