//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/tier"
)

// TestCreateFromGo verifies that the example in docs/go.md creates a cluster and exits when the cluster is ready.
func TestCreateFromGo(t *testing.T) {
	tier.Declare(t, 15*tier.Seconds)
	t.Parallel()
	ns, dir := newNamespace(t), t.TempDir()
	source, binary := filepath.Join(dir, "create.go"), filepath.Join(dir, "create")
	text := strings.ReplaceAll(readCodeBlock(t, "docs/go.md", "create.go"), `"default"`, `"`+ns.name+`"`)
	must(t, os.WriteFile(source, []byte(text), 0o644))
	runCommand(t, "go", "-C", testEnv.root, "build", "-o", binary, source)

	cmd := exec.CommandContext(t.Context(), binary)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+testEnv.kubeconfig)
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "demo is ready: quorum 3/3, etcd "+etcdVersion) {
		t.Fatalf("%v\n%s", err, out)
	}
}
