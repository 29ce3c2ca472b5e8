package cgroup

import (
	"os"
	"path/filepath"
	"testing"
)

// These tests use a plain directory as the cgroup root, so each control file contains the last value written to it.

func TestEnableOnlyKubeletControllers(t *testing.T) {
	root := t.TempDir()
	must(t, os.WriteFile(filepath.Join(root, "cgroup.controllers"), []byte("cpu io memory pids rdma\n"), 0o600))
	must(t, enableControllers(root))
	assertLastWrite(t, root, "+cpu +memory +pids")
}

func TestRestoreControllers(t *testing.T) {
	root, saved := t.TempDir(), filepath.Join(t.TempDir(), "controllers")
	must(t, saveControllers(root, saved)) // as on cgroup version 1, the control file does not exist
	must(t, restoreControllers(root, saved))
	for _, enabled := range []string{"cpuset memory\n", "cpuset cpu memory\n"} { // the first and the second `up`
		must(t, os.WriteFile(filepath.Join(root, subtreeControl), []byte(enabled), 0o600))
		must(t, saveControllers(root, saved))
	}
	must(t, restoreControllers(root, saved))
	assertLastWrite(t, root, "-cpu")
}

func assertLastWrite(t *testing.T, root, want string) {
	t.Helper()
	if got, err := os.ReadFile(filepath.Join(root, subtreeControl)); err != nil || string(got) != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
