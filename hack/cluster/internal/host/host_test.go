package host

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestLoadModules verifies that a missing module is loaded, and that a failure includes the output of modprobe. The
// fake modprobe can load only br_netfilter.
func TestLoadModules(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	script := "#!/bin/sh\n" + `[ "$1" = br_netfilter ] || { echo "Module $1 not found"; exit 1; }; : > "$PATH/$1"`
	if err := os.WriteFile(filepath.Join(dir, "modprobe"), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	load := func(name string) error {
		return loadModules([]kernelModule{{name: name, isPresent: func() bool { return exists(filepath.Join(dir, name)) }}})
	}
	if err := load("br_netfilter"); err != nil {
		t.Error(err)
	}
	if err := load("xfs"); err == nil || !strings.Contains(err.Error(), "Module xfs not found") {
		t.Errorf("got %v, want the output of modprobe", err)
	}
}
