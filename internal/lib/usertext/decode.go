package usertext

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"os"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode returns the text in UTF-8, without a byte order mark. Windows PowerShell writes such a mark, and by default UTF-16.
// Bytes without a mark are unchanged.
func Decode(saved []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), saved) // The decoders replace invalid input, and do not fail.
	return text
}

// DecodeSecret returns a copy of a Secret's data with each value decoded.
func DecodeSecret(data map[string][]byte) map[string][]byte {
	decoded := maps.Clone(data)
	for key, saved := range data {
		decoded[key] = Decode(saved)
	}
	return decoded
}

// ReadFile returns the decoded text of a file.
func ReadFile(path string) ([]byte, error) {
	saved, err := os.ReadFile(path)
	return Decode(saved), err
}

// ReadFileOrStdin is like ReadFile, and reads stdin for the path "-".
func ReadFileOrStdin(path string, stdin io.Reader) ([]byte, error) {
	if path != "-" {
		return ReadFile(path)
	}

	saved, err := io.ReadAll(stdin)
	return Decode(saved), err
}

// TrimLineEnds removes the line ends that editors and shells append to a value. Spaces stay, because they can be part of a password.
func TrimLineEnds(text []byte) []byte { return bytes.TrimRight(text, "\r\n") }

var errNotText = errors.New("it is not text in UTF-8. Save it as UTF-8")

// Check returns an error if a value is not text. A server would report such a password as wrong, or a library would fail to send it.
func Check(text []byte) error {
	if !utf8.Valid(text) || bytes.ContainsRune(text, 0) {
		return errNotText
	}
	return nil
}
