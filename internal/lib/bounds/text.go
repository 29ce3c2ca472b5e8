package bounds

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Text is a text from outside as it may stand in conditions, Events and logs: in
// valid UTF-8, on one line, without what is not printed or changes the direction of
// writing, and not longer than MaxText.
func Text(s string) string {
	return Cut(strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, Cut(s, 4*MaxText)), MaxText)
}

// Cut shortens a text to n bytes, at the end of a character.
func Cut(s string, n int) string {
	if len(s) <= n {
		return s
	}
	n -= len("...")
	for n > 0 && !utf8.RuneStart(s[n]) {
		n--
	}
	return s[:n] + "..."
}

// Error is err with its words as Text. errors.Is and errors.As find what they did.
func Error(err error) error {
	if err == nil {
		return nil
	}
	return &told{err, Text(err.Error())}
}

type told struct {
	cause error
	words string
}

func (t *told) Error() string { return t.words }
func (t *told) Unwrap() error { return t.cause }
