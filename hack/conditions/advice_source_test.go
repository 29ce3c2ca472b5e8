package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/advice"
)

func parseSource(t *testing.T, file, source string) *ast.File {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), file, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}

// parseProduct parses the Go files that are no tests. It omits the planner's simulator, whose advice no user gets.
func parseProduct(t *testing.T, pathspecs ...string) map[string]*ast.File {
	files := map[string]*ast.File{}
	for file, source := range readFiles(t, pathspecs...) {
		if !strings.HasSuffix(file, "_test.go") && !strings.HasPrefix(file, "internal/operator/plan/sim/") {
			files[file] = parseSource(t, file, source)
		}
	}
	return files
}

// selectedName returns Name for the expression pkg.Name, and otherwise "".
func selectedName(node ast.Node, pkg string) string {
	if selector, ok := node.(*ast.SelectorExpr); ok {
		if ident, ok := selector.X.(*ast.Ident); ok && ident.Name == pkg {
			return selector.Sel.Name
		}
	}
	return ""
}

// stringValue returns the value of a string literal, and otherwise "".
func stringValue(node ast.Node) (value string) {
	if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
		value, _ = strconv.Unquote(literal.Value)
	}
	return value
}

// TestAdviceIsDefinedOnce verifies that each entry has the name of its variable. The compiler then refuses a second one.
func TestAdviceIsDefinedOnce(t *testing.T) {
	count := 0
	for file, parsed := range parseProduct(t, "internal/lib/advice/*.go") {
		variable := ""
		for node := range ast.Preorder(parsed) {
			switch node := node.(type) {
			case *ast.ValueSpec:
				variable = node.Names[0].Name
			case *ast.CallExpr:
				if function, ok := node.Fun.(*ast.Ident); ok && function.Name == "define" {
					if count++; stringValue(node.Args[0]) != variable {
						t.Errorf("%s: the entry %s has the name %q", file, variable, stringValue(node.Args[0]))
					}
				}
			}
		}
	}
	if count != len(advice.Catalog()) {
		t.Errorf("%d entries are defined, and the catalog has %d", count, len(advice.Catalog()))
	}
}

// TestEveryAdviceIsGiven verifies that the product uses each entry, and fills only placeholders that the entry has.
func TestEveryAdviceIsGiven(t *testing.T) {
	used := map[string]bool{}
	for file, parsed := range parseProduct(t, "cmd/*.go", "controllers/*.go", "internal/*.go") {
		for node := range ast.Preorder(parsed) {
			used[selectedName(node, "advice")] = true
			if call, ok := node.(*ast.CallExpr); ok {
				checkPlaceholders(t, file, call)
			}
		}
	}
	for _, a := range advice.Catalog() {
		if !used[a.Name] {
			t.Errorf("no code gives the advice %s", a.Name)
		}
	}
}

// checkPlaceholders checks a call of the form advice.Name.With("key", value, ...).
func checkPlaceholders(t *testing.T, file string, call *ast.CallExpr) {
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || method.Sel.Name != "With" {
		return
	}
	a := advice.Lookup(selectedName(method.X, "advice"))
	if a.Name == "" || call.Ellipsis.IsValid() {
		return
	}
	if len(call.Args)%2 != 0 {
		t.Errorf("%s: a placeholder of %s lacks its value", file, a.Name)
	}
	for i := 0; i < len(call.Args); i += 2 {
		if key := stringValue(call.Args[i]); key != "" && a.With(key, "value") == a {
			t.Errorf("%s: %s has no placeholder {%s}", file, a.Name, key)
		}
	}
}

// TestCommandsComeFromTheCatalog verifies that the operator has no command and no link to the documentation in its own texts.
func TestCommandsComeFromTheCatalog(t *testing.T) {
	pattern := regexp.MustCompile(`\b(kubectl|etcdctl) |quorate/blob/|\bdocs/[\w/-]+\.md`)
	for file, parsed := range parseProduct(t, "controllers/*.go", "internal/operator/*.go") {
		for node := range ast.Preorder(parsed) {
			// The operator reads this prefix from the annotation of a move, and does not print it.
			isParsed := stringValue(node) == "kubectl quorate import" && strings.HasSuffix(file, "observe/move.go")
			if pattern.MatchString(stringValue(node)) && !isParsed {
				t.Errorf("%s: this belongs in internal/lib/advice: %q", file, stringValue(node))
			}
		}
	}
}
