package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// TestKrewInstalls verifies that Krew installs the plugin from the manifest and the archive, and that the installed
// binary runs.
func TestKrewInstalls(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles Krew")
	}
	dir, krewRoot := t.TempDir(), t.TempDir()
	platform := runtime.GOOS + "-" + runtime.GOARCH
	runCommand(t, "../..", nil, "go", "build", "-o", filepath.Join(dir, "kubectl-quorate-"+platform), "./cmd/kubectl-quorate")
	// Any files stand for the licenses here: Krew must accept an archive with directories that the manifest does not list.
	if err := os.CopyFS(filepath.Join(dir, "licenses-"+platform), os.DirFS("testdata")); err != nil {
		t.Fatal(err)
	}
	if err := (packager{dir: dir, version: "v0.0.1-rc.1", sourceURL: "https://example.com/quorate", license: "../../LICENSE"}).run(); err != nil {
		t.Fatal(err)
	}
	// kubectl finds a plugin by its file name in PATH, so Krew must install it as bin/kubectl-quorate.
	runCommand(t, "tool", []string{"KREW_ROOT=" + krewRoot, "KREW_NO_UPGRADE_CHECK=1", "GOWORK=off"}, "go", "tool", "krew", "install",
		"--manifest="+filepath.Join(dir, "quorate.yaml"), "--archive="+filepath.Join(dir, "kubectl-quorate-"+platform+".tar.gz"))
	if out := runCommand(t, ".", nil, filepath.Join(krewRoot, "bin", "kubectl-quorate"), "--help"); !strings.Contains(out, "Exit codes:") {
		t.Errorf("unexpected help text:\n%s", out)
	}
}

func runCommand(t *testing.T, dir string, environment []string, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), environment...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
	return string(out)
}
