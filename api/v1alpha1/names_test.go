package v1alpha1

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
)

// TestReasons verifies that reasons and condition types are CamelCase, as Kubernetes requires, and that the name of
// each constant matches its value.
func TestReasons(t *testing.T) {
	camelCase := regexp.MustCompile(`^[A-Z][A-Za-z0-9]*$`)
	for name, value := range parseConstants(t, "../reason/cluster.go", "../reason/restore.go", "conditions.go") {
		if !camelCase.MatchString(value) {
			t.Errorf("%s = %q is not CamelCase", name, value)
		}
		if !strings.HasSuffix(name, value) {
			t.Errorf("%s = %q: the name does not match the value", name, value)
		}
	}
}

// parseConstants returns the string constants of the source files, by name.
func parseConstants(t *testing.T, files ...string) map[string]string {
	t.Helper()
	values := map[string]string{}
	for _, file := range files {
		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(parsed, func(n ast.Node) bool {
			spec, ok := n.(*ast.ValueSpec)
			if !ok {
				return true
			}
			value, err := strconv.Unquote(spec.Values[0].(*ast.BasicLit).Value)
			if err != nil {
				t.Fatal(err)
			}
			values[spec.Names[0].Name] = value
			return false
		})
	}
	return values
}

func TestScheme(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	object, err := scheme.New(GroupVersion.WithKind(KindEtcdCluster))
	if err != nil {
		t.Fatal(err)
	}
	if _, ok := object.(*EtcdCluster); !ok {
		t.Errorf("%s is a %T", KindEtcdCluster, object)
	}
}
