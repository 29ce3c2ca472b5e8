package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// defect is the content of one comment with a line "Affects:".
type defect struct {
	position, description    string
	project, affects, report string
	tests                    []string
}

// loadDefects reads all Go files below dir, whatever their build tags. It fails unless each defect names a project and existing tests.
func loadDefects(dir string) ([]defect, error) {
	var defects []defect
	testSources := map[string]string{}
	files := token.NewFileSet()
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") {
			return err
		}
		source, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(files, path, source, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, comment := range file.Comments {
			if d := parseDefect(comment.Text()); d.affects != "" {
				d.position = fmt.Sprintf("%s:%d", path, files.Position(comment.Pos()).Line)
				defects = append(defects, d)
			}
		}
		for _, declaration := range file.Decls {
			if f, ok := declaration.(*ast.FuncDecl); ok && strings.HasSuffix(path, "_test.go") && strings.HasPrefix(f.Name.Name, "Test") {
				testSources[f.Name.Name] += string(source[files.Position(f.Pos()).Offset:files.Position(f.End()).Offset])
			}
		}
		return nil
	})
	for _, d := range defects {
		err = errors.Join(err, d.validate(testSources))
	}
	return defects, err
}

func parseDefect(comment string) (d defect) {
	var description []string
	for line := range strings.Lines(comment) {
		switch label, value, _ := strings.Cut(strings.TrimSuffix(strings.TrimSpace(line), "."), ": "); label {
		case "Affects":
			d.affects = value
			d.project, _, _ = strings.Cut(value, " ")
		case "Reported":
			d.report = value
		case "Tests":
			d.tests = strings.Split(value, ", ")
		default:
			description = append(description, strings.Fields(line)...)
		}
	}
	d.description = strings.Join(description, " ")
	return d
}

// validate takes the source code of each test by its name. A subtest exists if its name is a string in that code.
func (d defect) validate(testSources map[string]string) error {
	if !slices.ContainsFunc(projects, func(p project) bool { return p.name == d.project }) {
		return fmt.Errorf("%s: %q is no known project. Begin the line Affects with a project of hack/defects/main.go", d.position, d.project)
	}
	if len(d.tests) == 0 {
		return fmt.Errorf("%s: the defect names no test. Add a line such as \"Tests: TestHostileClient/locks.\"", d.position)
	}
	for _, name := range d.tests {
		test, subtest, hasSubtest := strings.Cut(name, "/")
		source, exists := testSources[test]
		if !exists || hasSubtest && !strings.Contains(source, strconv.Quote(strings.ReplaceAll(subtest, "_", " "))) {
			return fmt.Errorf("%s: %s does not exist. Name the test that fails without the workaround", d.position, name)
		}
	}
	return nil
}
