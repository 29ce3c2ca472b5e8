package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const runAsPluginEnv = "TEST_AS_PLUGIN"

// TestMain runs the plugin instead of the tests if runAsPluginEnv is set.
func TestMain(m *testing.M) {
	if os.Getenv(runAsPluginEnv) != "" {
		main()
	}
	os.Exit(m.Run())
}

// TestCompletes verifies that the binary prints shell completions when it is run as kubectl_complete-quorate.
func TestCompletes(t *testing.T) {
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	link := filepath.Join(t.TempDir(), "kubectl_complete-quorate")
	if err := os.Symlink(binary, link); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), link, "stat")
	cmd.Env = append(os.Environ(), runAsPluginEnv+"=1")
	out, err := cmd.Output()
	if err != nil || !strings.HasPrefix(string(out), "status\t") {
		t.Errorf("completions of \"stat\": got %q, %v", out, err)
	}
}
