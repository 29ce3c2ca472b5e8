package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strconv"
	"strings"
)

// constant is a condition type or a reason.
type constant struct {
	name, value string
	// inReasonPackage is true for the constants of api/reason, whose names have no prefix.
	inReasonPackage bool
	// meaning describes when the value appears, and advice is the user's next step. Both are Markdown, and empty for
	// an undocumented constant.
	meaning, advice string
}

// parseConstants returns the string constants of a file with their documentation.
func parseConstants(root, file string) ([]constant, error) {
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
			c := constant{name: spec.Names[0].Name, value: value, inReasonPackage: strings.HasPrefix(file, "api/reason/")}
			c.parseDoc(doc)
			constants = append(constants, c)
		}
	}
	return constants, nil
}

// parseDoc reads a comment of the form "Name: meaning. Next: advice." The advice is optional.
func (c *constant) parseDoc(doc *ast.CommentGroup) {
	text, found := strings.CutPrefix(strings.Join(strings.Fields(doc.Text()), " "), c.name+": ")
	if !found {
		return
	}
	meaning, advice, found := strings.Cut(text, " Next: ")
	if !found {
		advice = "None."
	}
	c.meaning, c.advice = toMarkdown(meaning), toMarkdown(advice)
}
