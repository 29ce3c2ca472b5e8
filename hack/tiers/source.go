package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/build/constraint"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/test/tier"
)

// test is a top-level test function, as its source describes it.
type test struct {
	// dir is the directory of its package, and module that of its go.mod. Both are relative to the repository's root.
	dir, module, name string
	// constraint is the //go:build line of its file, or nil.
	constraint constraint.Expr
	// isForOtherSystem is true if the name of its file excludes Linux.
	isForOtherSystem bool
	// seconds and traits are the arguments of tier.Declare. Both are zero without that call.
	seconds int
	traits  []tier.Trait
	// isParallel is true if the function's own body calls t.Parallel.
	isParallel bool
}

func (t test) has(trait tier.Trait) bool { return slices.Contains(t.traits, trait) }

// isBuiltWith reports whether the test exists on Linux with these build tags.
func (t test) isBuiltWith(tags []string) bool {
	isSet := func(tag string) bool { return tag == "linux" || tag == "unix" || slices.Contains(tags, tag) }
	return !t.isForOtherSystem && (t.constraint == nil || t.constraint.Eval(isSet))
}

// findTests returns the tests of all modules of the repository, ordered by their files.
func findTests(root string) (tests []test, _ error) {
	files := os.DirFS(root)
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && hasNoSources(name):
			return fs.SkipDir
		case !strings.HasSuffix(name, "_test.go"):
			return nil
		}

		found, err := parseTests(files, name)
		tests = append(tests, found...)
		return err
	})
	return tests, err
}

// hasNoSources reports whether Go ignores a directory, or whether it has what a build has put there.
func hasNoSources(dir string) bool {
	name := path.Base(dir)
	isHidden := dir != "." && strings.ContainsAny(name[:1], "._")
	return isHidden || name == "testdata" || name == "node_modules" || dir == "dist" || dir == "bin"
}

func parseTests(files fs.FS, name string) (tests []test, _ error) {
	source, err := fs.ReadFile(files, name)
	if err != nil {
		return nil, err
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}

	ofFile := test{dir: path.Dir(name), module: findModule(files, path.Dir(name)), isForOtherSystem: !isNamedForLinux(path.Base(name))}
	for line := range strings.Lines(string(source[:file.Package-1])) {
		if constraint.IsGoBuild(line) {
			if ofFile.constraint, err = constraint.Parse(line); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
		}
	}

	for _, declaration := range file.Decls {
		function, isFunction := declaration.(*ast.FuncDecl)
		if !isFunction || function.Recv != nil || !testNamePattern.MatchString(function.Name.Name) || function.Name.Name == "TestMain" {
			continue
		}

		t := ofFile
		t.name = function.Name.Name
		if err := t.readBody(function.Body); err != nil {
			return nil, fmt.Errorf("%s: %s: %w", name, t.name, err)
		}
		tests = append(tests, t)
	}
	return tests, nil
}

// testNamePattern matches the functions that go test runs. Without -fuzz, a fuzz test runs its seeds.
var testNamePattern = regexp.MustCompile(`^(Test|Fuzz|Example)`)

// isNamedForLinux is false for a name such as x_darwin_test.go.
func isNamedForLinux(file string) bool {
	linux := build.Context{GOOS: "linux", GOARCH: runtime.GOARCH, OpenFile: func(string) (io.ReadCloser, error) {
		return io.NopCloser(strings.NewReader("package p")), nil
	}}
	isMatch, _ := linux.MatchFile(".", file) // Only the content could cause an error.
	return isMatch
}

func findModule(files fs.FS, dir string) string {
	for ; dir != "."; dir = path.Dir(dir) {
		if _, err := fs.Stat(files, path.Join(dir, "go.mod")); err == nil {
			break
		}
	}
	return dir
}

// readBody reads the calls of tier.Declare and t.Parallel.
func (t *test) readBody(body *ast.BlockStmt) error {
	for i, statement := range body.List {
		call := asCall(statement)
		if call == nil {
			continue
		}

		switch callee := types.ExprString(call.Fun); {
		case callee == "t.Parallel":
			t.isParallel = true
		case callee == "tier.Declare" && i > 0:
			return errors.New("tier.Declare must be the first statement")
		case callee == "tier.Declare" && len(call.Args) >= 2:
			if err := t.readDeclaration(call.Args[1], call.Args[2:]); err != nil {
				return err
			}
		}
	}
	return nil
}

// asCall returns nil unless the statement is only a call.
func asCall(statement ast.Stmt) (call *ast.CallExpr) {
	if expression, isExpression := statement.(*ast.ExprStmt); isExpression {
		call, _ = expression.X.(*ast.CallExpr)
	}
	return call
}

func (t *test) readDeclaration(duration ast.Expr, traits []ast.Expr) (err error) {
	if t.seconds, err = parseDuration(types.ExprString(duration)); err != nil {
		return err
	}

	for _, trait := range traits {
		name, isConstant := strings.CutPrefix(types.ExprString(trait), "tier.")
		if !isConstant || !token.IsIdentifier(name) {
			return fmt.Errorf("%s is no constant of package tier", types.ExprString(trait))
		}
		t.traits = append(t.traits, tier.Trait(name))
	}
	return nil
}

func parseDuration(expression string) (seconds int, _ error) {
	if expression == "tier.Unmeasured" {
		return int(tier.Unmeasured), nil
	}

	number, hasUnit := strings.CutSuffix(expression, " * tier.Seconds")
	seconds, err := strconv.Atoi(number)
	if err != nil || !hasUnit || seconds < 1 {
		return 0, fmt.Errorf("the duration is %s; write it as in 30*tier.Seconds", expression)
	}
	return seconds, nil
}
