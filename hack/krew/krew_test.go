package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// TestKrewInstalls: Krew itself installs the packed plugin from manifest and archive, and it runs from where Krew puts it.
func TestKrewInstalls(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles Krew")
	}
	folder, home := t.TempDir(), t.TempDir()
	platform := runtime.GOOS + "-" + runtime.GOARCH
	run(t, "../..", nil, "go", "build", "-o", filepath.Join(folder, "kubectl-quorate-"+platform), "./cmd/kubectl-quorate")
	if err := (pack{folder: folder, version: "v0.0.1", license: "../../LICENSE"}).run(); err != nil {
		t.Fatal(err)
	}
	// The name in PATH is how kubectl finds a plugin.
	run(t, "tool", []string{"KREW_ROOT=" + home, "KREW_NO_UPGRADE_CHECK=1", "GOWORK=off"}, "go", "tool", "krew", "install",
		"--manifest="+filepath.Join(folder, "quorate.yaml"), "--archive="+filepath.Join(folder, "kubectl-quorate-"+platform+".tar.gz"))
	if out := run(t, ".", nil, filepath.Join(home, "bin", "kubectl-quorate"), "--help"); !strings.Contains(out, "Exit codes:") {
		t.Errorf("it prints:\n%s", out)
	}
}

func run(t *testing.T, folder string, environment []string, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Env = folder, append(os.Environ(), environment...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
	return string(out)
}
