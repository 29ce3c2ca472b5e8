package main

import (
	"go/ast"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/advice"
)

var (
	// usersPlaceholders are those whose value only the user knows. They are printed in upper case.
	usersPlaceholders = strings.Fields(`algorithm backupFile caFile clientURL directory duration encryptionSecret file keyFile manifest newKeyId
		newSecretKey newToken newUrl newValue password prefix pullSecret region signingSecret user`)
	// computedPlaceholders are filled from a slice, in which this test cannot see them.
	computedPlaceholders = strings.Fields(`amountA amountB amountC amountD resourceA resourceB resourceC resourceD restore storageClass`)
)

var placeholderPattern = regexp.MustCompile(`\{([a-z][A-Za-z]*)(?:\.\.\.)?\}`)

// TestPlaceholdersAreFilled finds a misspelled placeholder in the catalog, and in a call that fills any entry. Nothing else would
// fail: the message would only ask the user for a value that Quorate knows.
func TestPlaceholdersAreFilled(t *testing.T) {
	filled, inCatalog := findFilledPlaceholders(t), map[string]bool{}
	forAnyEntry := slices.Concat(filled[anyEntry], usersPlaceholders, computedPlaceholders, []string{"namespace", "cluster"})
	for _, a := range advice.Catalog() {
		for _, match := range placeholderPattern.FindAllStringSubmatch(a.Text+" "+a.Command, -1) {
			name := match[1]
			inCatalog[name] = true
			if !slices.Contains(filled[a.Name], name) && !slices.Contains(forAnyEntry, name) {
				t.Errorf("no code fills {%s} of %s. Correct it, or add it to usersPlaceholders", name, a.Name)
			}
		}
	}

	for _, name := range forAnyEntry {
		if !inCatalog[name] {
			t.Errorf("no advice has the placeholder {%s}", name)
		}
	}
}

// anyEntry stands for an advice that a call gets in a variable.
const anyEntry = ""

// findFilledPlaceholders returns the placeholders that the product fills, by the name of the entry.
func findFilledPlaceholders(t *testing.T) map[string][]string {
	filled := map[string][]string{}
	for _, parsed := range parseProduct(t, "controllers/*.go", "internal/*.go") {
		importsAdvice := slices.ContainsFunc(parsed.Imports, func(i *ast.ImportSpec) bool { return strings.HasSuffix(stringValue(i.Path), "/lib/advice") })
		for node := range ast.Preorder(parsed) {
			call, ok := node.(*ast.CallExpr)
			if !ok || !importsAdvice {
				continue
			}
			method, ok := call.Fun.(*ast.SelectorExpr)
			if !ok || method.Sel.Name != "With" && method.Sel.Name != "Suggest" {
				continue
			}

			entry := selectedName(method.X, "advice")
			for pair := range slices.Chunk(call.Args, 2) {
				if name := stringValue(pair[0]); name != "" {
					filled[entry] = append(filled[entry], name)
				}
			}
		}
	}
	return filled
}
