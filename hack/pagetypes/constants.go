package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
)

// findConstants returns the values of the constants of a string type, which reflection does not know.
// It returns none for the types of other projects.
func findConstants(t reflect.Type) (values []any, err error) {
	folder, isOurs := strings.CutPrefix(t.PkgPath(), "github.com/quorate/quorate/")
	if !isOurs {
		return nil, nil
	}
	names, err := filepath.Glob(filepath.Join(folder, "*.go"))
	if err != nil {
		return nil, err
	}

	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		for node := range ast.Preorder(file) {
			if value, found := readConstant(node, t.Name()); found {
				values = append(values, value)
			}
		}
	}
	return values, nil
}

// readConstant matches a declaration of the form NAME TYPE = "VALUE".
func readConstant(node ast.Node, typeName string) (value string, found bool) {
	spec, isSpec := node.(*ast.ValueSpec)
	if !isSpec || len(spec.Values) != 1 {
		return "", false
	}

	declared, isNamed := spec.Type.(*ast.Ident)
	literal, isLiteral := spec.Values[0].(*ast.BasicLit)
	if !isNamed || !isLiteral || declared.Name != typeName {
		return "", false
	}

	value, err := strconv.Unquote(literal.Value)
	return value, err == nil
}
