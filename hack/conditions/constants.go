package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// constant is a condition type or a reason.
type constant struct {
	name, value, file, doc string
	// meaning describes when the value appears, in Markdown.
	meaning string
}

// parseConstants returns the string constants of the package in dir.
func parseConstants(root, dir string) ([]constant, error) {
	files, err := fs.Glob(os.DirFS(root), dir+"/*.go")
	if err != nil {
		return nil, err
	}
	var constants []constant
	for _, file := range files {
		declared, err := parseFile(root, file)
		if err != nil {
			return nil, err
		}
		constants = append(constants, declared...)
	}
	return constants, nil
}

func parseFile(root, file string) ([]constant, error) {
	parsed, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root, file), nil, parser.ParseComments)
	if err != nil {
		return nil, err
	}
	var constants []constant
	for _, d := range parsed.Decls {
		group, ok := d.(*ast.GenDecl)
		if !ok || group.Tok != token.CONST {
			continue
		}
		for _, s := range group.Specs {
			spec := s.(*ast.ValueSpec)
			doc := spec.Doc
			if doc == nil && !group.Lparen.IsValid() {
				doc = group.Doc
			}
			if len(spec.Values) != 1 {
				continue
			}
			literal, ok := spec.Values[0].(*ast.BasicLit)
			if !ok || literal.Kind != token.STRING {
				continue
			}
			value, err := strconv.Unquote(literal.Value)
			if err != nil {
				return nil, err
			}
			constants = append(constants, constant{name: spec.Names[0].Name, value: value, file: file, doc: doc.Text()})
		}
	}
	return constants, nil
}

// parseParagraph reads the paragraph "label: meaning." of the comment, and reports whether it exists.
func (c *constant) parseParagraph(label string) bool {
	for paragraph := range strings.SplitSeq(c.doc, "\n\n") {
		if text, found := strings.CutPrefix(strings.Join(strings.Fields(paragraph), " "), label+": "); found {
			c.meaning = toMarkdown(text)
			return true
		}
	}
	return false
}
