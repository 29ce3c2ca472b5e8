package sim

import (
	"encoding"
	"fmt"
	"strings"
	"unicode"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// words are the keys that a line may have: each with a pointer to where its value goes, or with a
// function to call.
type words map[string]any

// read takes "key=value ..." from left to right. A bare key has no value, and is true.
func (w words) read(args []string) error {
	for _, arg := range args {
		key, value, _ := strings.Cut(arg, "=")
		if w[key] == nil {
			return fmt.Errorf("unknown key %q", key)
		}
		if err := assign(w[key], value); err != nil {
			return fmt.Errorf("%s: %w", arg, err)
		}
	}
	return nil
}

func assign(to any, value string) (err error) {
	switch to := to.(type) {
	case func():
		to()
	case func(string):
		to(value)
	case func(string) error:
		err = to(value)
	case *string:
		*to = value
	case *bool:
		*to = value != "false"
	case *[]string:
		*to = commaList(value)
	case encoding.TextUnmarshaler:
		err = to.UnmarshalText([]byte(value))
	default:
		_, err = fmt.Sscan(value, to)
	}
	return err
}

// parsed is for a function that takes another value than a string.
func parsed[T any](use func(T)) func(string) error {
	return func(value string) error {
		var v T
		err := assign(&v, value)
		use(v)
		return err
	}
}

// oneOf is for a function that takes the World's number for a name.
func oneOf[S ~string](all []S, use func(uint8)) func(string) error {
	return func(value string) error {
		for i, name := range all {
			if string(name) == value {
				use(uint8(i))
				return nil
			}
		}
		return fmt.Errorf("want one of %q", all)
	}
}

func commaList(value string) []string {
	return strings.FieldsFunc(value, func(r rune) bool { return r == ',' })
}

// trouble reads Reason:"message"; nil for anything else.
func trouble(value string) *state.Problem {
	reasonCode, message, ok := strings.Cut(value, ":")
	if !ok {
		return nil
	}
	return &state.Problem{Reason: reason.Reason(reasonCode), Message: message, Causes: classify.Scheduling(message)}
}

// parseChanges parses a story's "spec.version 3.7.2 -> 3.7.3". An empty text is no change.
func parseChanges(text string) state.Changes {
	if text == "" {
		return nil
	}
	field, detail, _ := strings.Cut(text, " ")
	return state.Changes{{Field: state.Field(field), Detail: detail}}
}

// fields splits a line at spaces that are not within double quotes.
func fields(line string) []string {
	quoted := false
	words := strings.FieldsFunc(line, func(r rune) bool {
		if r == '"' {
			quoted = !quoted
		}
		return unicode.IsSpace(r) && !quoted
	})
	for i := range words {
		words[i] = strings.ReplaceAll(words[i], `"`, "")
	}
	return words
}
