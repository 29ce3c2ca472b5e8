package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/quorate/quorate/internal/lib/advice"
)

const adviceIntroduction = `
## Advice

A message that needs you ends with advice. ` + "`status.diagnoses`" + ` has [each advice apart](observe.md#advice), under the name that it has here.
In a status, the commands have your namespace, names and values. Words that are still in upper case there are for you to fill in.
`

// renderAdvice writes one section for each var block of the catalog. The first line of the block's comment is its heading.
func renderAdvice(out io.Writer, root string) error {
	fmt.Fprint(out, adviceIntroduction)
	files, err := filepath.Glob(filepath.Join(root, "internal/lib/advice/catalog_*.go"))
	if err != nil {
		return err
	}
	for _, file := range files {
		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments)
		if err != nil {
			return err
		}
		for _, d := range parsed.Decls {
			block, ok := d.(*ast.GenDecl)
			if !ok || block.Tok != token.VAR {
				continue
			}
			heading, _, _ := strings.Cut(block.Doc.Text(), "\n")
			switch entries := formatEntries(block); {
			case entries != "" && heading == "":
				return fmt.Errorf("a var block of %s has no comment, which would be its heading", file)
			case entries != "":
				fmt.Fprintf(out, "\n### %s\n%s", strings.TrimSuffix(heading, "."), entries)
			}
		}
	}
	return nil
}

// formatEntries skips the variables that are no advice.
func formatEntries(block *ast.GenDecl) (text string) {
	for _, spec := range block.Specs {
		if a := advice.Lookup(spec.(*ast.ValueSpec).Names[0].Name); a.Name != "" {
			text += formatAdvice(a.In(advice.Scope{}))
		}
	}
	return text
}

// inlineCodePattern matches text in backquotes, a field, an annotation, or a character that Markdown would interpret.
var inlineCodePattern = regexp.MustCompile("`[^`]+`|" + `\b(spec|status)\.[A-Za-z.]+[A-Za-z]|etcd\.quorate\.dev/[a-z-]+|[<*]`)

func formatAdvice(a advice.Advice) string {
	text := inlineCodePattern.ReplaceAllStringFunc(a.Text, func(match string) string {
		switch match {
		case "<":
			return "&lt;"
		case "*":
			return `\*`
		}
		return "`" + strings.Trim(match, "`") + "`"
	})
	if a.DeletesData {
		text = "**Deletes data.** " + text
	} else if a.IsLastResort {
		text = "**Last resort.** " + text
	}
	if _, file, found := strings.Cut(a.Link, "/blob/main/"); found {
		text += fmt.Sprintf(" See [%[1]s](%[1]s).", strings.TrimPrefix("../"+file, "../docs/"))
	}
	if a.Command != "" {
		text += "\n\n```sh\n" + a.Command + "\n```"
	}
	return "\n#### " + a.Name + "\n\n" + text + "\n"
}
