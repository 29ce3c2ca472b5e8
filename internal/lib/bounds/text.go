package bounds

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// SanitizeText makes untrusted text safe for conditions, Events and logs. The result is one line of valid UTF-8 of at
// most MaxTextBytes. Non-printable characters, including those that change the writing direction, become spaces.
func SanitizeText(s string) string {
	return Truncate(strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, Truncate(s, 4*MaxTextBytes)), MaxTextBytes)
}

// Truncate shortens s to at most n bytes without splitting a character. A shortened string ends with "...", so n must
// be at least 3.
func Truncate(s string, n int) string {
	if len(s) <= n {
		return s
	}
	n -= len("...")
	for n > 0 && !utf8.RuneStart(s[n]) {
		n--
	}
	return s[:n] + "..."
}

// SanitizeError wraps err and applies SanitizeText to its message. errors.Is and errors.As still see the original
// error. It returns nil if err is nil.
func SanitizeError(err error) error {
	if err == nil {
		return nil
	}
	return &sanitizedError{err, SanitizeText(err.Error())}
}

type sanitizedError struct {
	cause   error
	message string
}

func (e *sanitizedError) Error() string { return e.message }
func (e *sanitizedError) Unwrap() error { return e.cause }
