package apiserver

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// Program returns the absolute path of a Kubernetes program, such as kubectl. It fails the test if that is missing.
func Program(t testing.TB, name string) string {
	t.Helper()
	dir, err := findPrograms(name)
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, name)
}

// findPrograms returns the absolute path of the directory with the Kubernetes programs, if it has all that are named.
func findPrograms(names ...string) (string, error) {
	dir := os.Getenv("KUBEBUILDER_ASSETS")
	if dir == "" {
		root, err := findRepository()
		if err != nil {
			return "", err
		}
		dir = filepath.Join(root, ".embedded", "bin")
	}

	for _, name := range names {
		if _, err := exec.LookPath(filepath.Join(dir, name)); err != nil {
			return "", fmt.Errorf("%s is not in %s: run `make kubernetes-programs`, which installs it in .embedded/bin", name, dir)
		}
	}
	return filepath.Abs(dir)
}

// findRepository returns the root of the repository that contains the working directory. The path of this source file
// is of no use, because the builds have -trimpath.
func findRepository() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}

	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "PROJECT")); err == nil {
			return dir, nil
		}
	}
	return "", errors.New("the working directory is not in Quorate's repository")
}
