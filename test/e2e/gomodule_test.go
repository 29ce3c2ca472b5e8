//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestCreateFromGo: the program of docs/go.md creates a cluster, and ends when it is ready.
func TestCreateFromGo(t *testing.T) {
	t.Parallel()
	s, folder := newSpace(t), t.TempDir()
	source, program := filepath.Join(folder, "create.go"), filepath.Join(folder, "create")
	text := strings.ReplaceAll(printed(t, "docs/go.md", "create.go"), `"default"`, `"`+s.name+`"`)
	must(t, os.WriteFile(source, []byte(text), 0o644))
	run(t, "go", "-C", world.root, "build", "-o", program, source)

	create := exec.CommandContext(t.Context(), program)
	create.Env = append(os.Environ(), "KUBECONFIG="+world.kubeconfig)
	out, err := create.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "demo is ready: quorum 3/3, etcd 3.7.3") {
		t.Fatalf("%v\n%s", err, out)
	}
}
