package advice

import (
	"fmt"
	"regexp"
	"strings"
)

// Advice is one thing that a user can do. The zero value is no advice.
type Advice struct {
	// Name identifies the entry of the catalog.
	Name string
	// Text has whole sentences. Command is one line for a POSIX shell, and Link is a URL. Both may be empty.
	Text, Command, Link string
	// IsLastResort is true if following the advice deletes data, or gives up a member, a move or a restore.
	IsLastResort bool
	// DeletesData is true for a last resort whose Text says what is lost.
	DeletesData bool
	// IsProven is true for a last resort whose cause cannot end by itself. It need not wait until its state has lasted.
	IsProven bool
}

// Scope names what a message is about. Cluster is empty for an object that belongs to no cluster.
type Scope struct{ Namespace, Cluster string }

// With returns the entry of the same name with its placeholders filled from pairs of a name and a value. It replaces earlier
// values. A list is a string such as "a, b". A field of a patch whose value is "" is left out.
//
// A value that is not a plain word never enters the command: its placeholder stays.
func (a Advice) With(pairs ...any) Advice {
	values := make(map[string]string, len(pairs)/2)
	for i := 0; i+1 < len(pairs); i += 2 {
		values[fmt.Sprint(pairs[i])] = fmt.Sprint(pairs[i+1])
	}
	if e, ok := entries[a.Name]; ok {
		return e.render(values)
	}
	return Advice{}
}

// Suggest fills a placeholder that With has left open, and keeps all other values.
func (a Advice) Suggest(placeholder, value string) Advice {
	values := map[string]string{placeholder: value}
	a.Text, a.Command = fillText(a.Text, values), fillCommand(a.Command, values)
	return a
}

// Proven marks a last resort whose cause is proven, such as a failed Job or a corrupt log.
func (a Advice) Proven() Advice {
	a.IsProven = a.Name != ""
	return a
}

// If returns the advice if the condition holds, and otherwise no advice.
func (a Advice) If(condition bool) Advice {
	if !condition {
		return Advice{}
	}
	return a
}

// After returns the advice with a check in front of its text. Its command stays the one that cures.
func (a Advice) After(check Advice) Advice {
	a.Text = check.String() + " " + a.Text
	return a
}

// In fills {namespace} and {cluster}, and turns all remaining placeholders into upper case.
func (a Advice) In(scope Scope) Advice {
	values := map[string]string{"namespace": scope.Namespace, "cluster": scope.Cluster}
	a.Text = placeholderPattern.ReplaceAllStringFunc(fillText(a.Text, values), toUpperCase)
	a.Command = placeholderPattern.ReplaceAllStringFunc(fillCommand(a.Command, values), toUpperCase)
	return a
}

// String returns the text, the command and the link as sentences.
func (a Advice) String() string {
	text := a.Text
	if a.Command != "" {
		text += " Run `" + a.Command + "`."
	}
	if a.Link != "" {
		text += " See " + a.Link + "."
	}
	return text
}

var (
	// The groups of placeholderPattern are an "=" or a "[" before the placeholder, its name, and the dots of a list.
	placeholderPattern = regexp.MustCompile(`([=\[]?)\{([a-z][A-Za-z]*)(\.\.\.)?\}`)
	// plainWordPattern matches what neither a shell nor JSON interprets, and no program takes for a flag.
	plainWordPattern = regexp.MustCompile(`^[A-Za-z0-9./][A-Za-z0-9._:/@=+-]{0,299}$`)
	wordStartPattern = regexp.MustCompile(`([a-z])([A-Z])`)
)

// IsPlainWord reports whether a value may become part of a command.
func IsPlainWord(value string) bool { return plainWordPattern.MatchString(value) }

func toUpperCase(placeholder string) string {
	return strings.ToUpper(wordStartPattern.ReplaceAllString(placeholderPattern.ReplaceAllString(placeholder, "$1$2"), "${1}_$2"))
}

func fillText(text string, values map[string]string) string {
	return placeholderPattern.ReplaceAllStringFunc(text, func(placeholder string) string {
		if parts := placeholderPattern.FindStringSubmatch(placeholder); values[parts[2]] != "" {
			return parts[1] + values[parts[2]]
		}
		return placeholder
	})
}

// fillCommand joins a list with commas after "=", as JSON strings after "[", and otherwise with spaces.
func fillCommand(command string, values map[string]string) string {
	return placeholderPattern.ReplaceAllStringFunc(command, func(placeholder string) string {
		parts := placeholderPattern.FindStringSubmatch(placeholder)
		prefix, words := parts[1], []string{values[parts[2]]}
		if parts[3] != "" {
			words = strings.Split(words[0], ", ")
		}
		for _, word := range words {
			if !IsPlainWord(word) && (parts[2] != flagsPlaceholder || !IsPlainWord(strings.TrimLeft(word, "-"))) {
				return placeholder
			}
		}
		switch prefix {
		case "=":
			return prefix + strings.Join(words, ",")
		case "[":
			return `["` + strings.Join(words, `","`) + `"`
		default:
			return strings.Join(words, " ")
		}
	})
}

// flagsPlaceholder is the only placeholder whose words may be flags. The caller must have checked which flags they are.
const flagsPlaceholder = "flags"
