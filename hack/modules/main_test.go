package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func writeTempFile(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestDifferingVersionsAreNamed(t *testing.T) {
	firstFile := writeTempFile(t, "one.mod", "module one\nrequire (\n\texample.com/a v1.9.0\n\texample.com/b v1.0.0 // indirect\n)\n")
	secondFile := writeTempFile(t, "two.mod", "module two\nrequire example.com/a v1.10.0\nrequire example.com/b v1.0.0\n")
	var out strings.Builder
	if err := run(&out, false, []string{firstFile, secondFile}); err == nil {
		t.Fatal("differing versions were accepted")
	}
	want := firstFile + " asks for example.com/a v1.9.0, another module for v1.10.0\n"
	if out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}

func TestSameVersionsAreFine(t *testing.T) {
	firstFile := writeTempFile(t, "one.mod",
		"module one\nrequire example.com/a v1.9.0\nrequire example.com/r v0.1.0\nreplace example.com/r => example.com/r v0.3.0\n")
	secondFile := writeTempFile(t, "two.mod", "module two\nrequire example.com/a v1.9.0\nrequire example.com/r v0.2.0\n")
	if err := run(&strings.Builder{}, false, []string{firstFile, secondFile}); err != nil {
		t.Fatal(err)
	}
}
