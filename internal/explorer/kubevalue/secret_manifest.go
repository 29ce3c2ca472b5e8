package kubevalue

import (
	"bytes"
	"regexp"
	"strings"

	yamlnodes "go.yaml.in/yaml/v3"
)

// These patterns match the fields of a Secret in any syntax: YAML, JSON, a template, a script or a log. Inside a JSON
// string, quotes have a backslash and lines end with `\n`. In a sentence, a word or a period follows instead.
var (
	secretKindPattern = regexp.MustCompile(`(\b|\\n)kind[\\"'\s]*[:=]\W{0,40}Secret(List)?\b[ \t]*([^\w \t.-]|\w+[:=]|$)`)
	secretDataPattern = regexp.MustCompile(`(\b|\\n)(data|stringData)[\\"'\s]*[:=][ \t]*([^\w \t` + "`" + `]|map\[|[\w.-]+:\s)`)
)

// maxQuotingDepth limits how often a document is parsed inside a string of another document.
const maxQuotingDepth = 3

// hasSecretManifest reports whether text has the manifest of a Secret. Text with both fields of a Secret has one, unless
// parsing proves that each `kind: Secret` is harmless. So a manifest stays masked in text that cannot be parsed.
func hasSecretManifest(text []byte) bool {
	_, found := inspectText(text, maxQuotingDepth)
	return found
}

// hasSecretWords is a fast check that spares most texts the patterns.
func hasSecretWords(text []byte) bool {
	return bytes.Contains(text, []byte("Secret")) && bytes.Contains(text, []byte("kind"))
}

// inspectText counts the matches of secretKindPattern, and reports whether any of them may belong to a Secret with data.
func inspectText(text []byte, depth int) (mentions int, hasSecret bool) {
	if !hasSecretWords(text) {
		return 0, false
	}
	mentions = len(secretKindPattern.FindAllIndex(text, maxElements))
	if mentions == 0 || !secretDataPattern.Match(text) {
		return mentions, false
	}
	if depth == 0 || mentions == maxElements || countAny(string(text), ",[{:-?") > maxSeparators {
		return mentions, true
	}

	walk := manifestWalk{depth: depth - 1}
	for decoder := yamlnodes.NewDecoder(bytes.NewReader(text)); ; {
		var document yamlnodes.Node
		if decoder.Decode(&document) != nil {
			break
		}
		walk.visit(&document)
	}
	walk.visitText(walk.comments.String())
	return mentions, walk.hasSecret || walk.harmless < mentions
}

// manifestWalk classifies each `kind: Secret` in documents of YAML, which includes JSON.
type manifestWalk struct {
	depth int
	// harmless counts the references to a Secret, and the mentions in strings and comments that have no manifest.
	harmless  int
	hasSecret bool
	// comments are inspected together, because the parser splits a manifest that was commented out.
	comments strings.Builder
}

func (w *manifestWalk) visit(node *yamlnodes.Node) {
	for _, comment := range []string{node.HeadComment, node.LineComment, node.FootComment} {
		if comment != "" {
			w.comments.WriteString(comment + "\n")
		}
	}

	if node.Kind == yamlnodes.ScalarNode {
		w.visitText(node.Value)
	}
	if node.Kind == yamlnodes.MappingNode {
		w.visitFields(node.Content)
	}
	for _, child := range node.Content {
		w.visit(child)
	}
}

func (w *manifestWalk) visitText(text string) {
	mentions, hasSecret := inspectText([]byte(text), w.depth)
	w.harmless += mentions
	w.hasSecret = w.hasSecret || hasSecret
}

// visitFields takes the alternating names and values of a mapping.
func (w *manifestWalk) visitFields(fields []*yamlnodes.Node) {
	var object secretFields
	for i := 0; i+1 < len(fields); i += 2 {
		object.add(fields[i].Value, fields[i+1].Value)
	}

	if object.isSecretWithData() {
		w.hasSecret = true
	} else if object.isSecret || object.isSecretList {
		w.harmless++
	}
}

// secretFields tells a Secret from a reference to one, by the fields of one object.
type secretFields struct{ isSecret, isSecretList, hasData, hasItems bool }

// add records a field. value is empty unless it is a string.
func (f *secretFields) add(name, value string) {
	switch name {
	case "kind":
		f.isSecret = f.isSecret || value == "Secret"
		f.isSecretList = f.isSecretList || value == "SecretList"
	case "data", "stringData":
		f.hasData = true
	case "items":
		f.hasItems = true
	case "<<": // YAML merges the fields of another object.
		f.hasData, f.hasItems = true, true
	}
}

func (f *secretFields) isSecretWithData() bool {
	return f.isSecret && f.hasData || f.isSecretList && f.hasItems
}
