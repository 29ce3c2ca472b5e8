// Package savedtext has the forms in which editors and shells save a text.
package savedtext

import (
	"bytes"
	"encoding/binary"
	"os"
	"path/filepath"
	"testing"
	"unicode/utf16"
)

// Form converts a text in UTF-8 with LF into the bytes of a file.
type Form func(text []byte) []byte

// Run runs a subtest for each form.
func Run(t *testing.T, test func(t *testing.T, save Form)) {
	t.Helper()
	for name, form := range map[string]Form{
		"LF":              bytes.Clone,
		"CRLF":            withCRLF,
		"byte order mark": func(text []byte) []byte { return append([]byte("\ufeff"), withCRLF(text)...) },
		"UTF-16LE":        inUTF16(binary.LittleEndian),
		"UTF-16BE":        inUTF16(binary.BigEndian),
	} {
		t.Run(name, func(t *testing.T) { test(t, form) })
	}
}

func withCRLF(text []byte) []byte { return bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n")) }

func inUTF16(order binary.AppendByteOrder) Form {
	return func(text []byte) (saved []byte) {
		for _, unit := range utf16.Encode([]rune("\ufeff" + string(withCRLF(text)))) {
			saved = order.AppendUint16(saved, unit)
		}
		return saved
	}
}

// Secret returns the data of a Secret that was created from files in this form.
func (save Form) Secret(texts map[string][]byte) map[string][]byte {
	data := map[string][]byte{}
	for key, text := range texts {
		data[key] = save(text)
	}
	return data
}

// Dir returns a new directory with a file for each text.
func (save Form) Dir(t *testing.T, texts map[string][]byte) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range texts {
		if err := os.WriteFile(filepath.Join(dir, name), save(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// File returns the path of a new file with the text.
func (save Form) File(t *testing.T, text string) string {
	t.Helper()
	return filepath.Join(save.Dir(t, map[string][]byte{"saved": []byte(text)}), "saved")
}
