//go:build envtest

package api

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestOlderOperator: an operator installs its CustomResourceDefinitions, but neither replaces those of a newer release nor
// acts on them.
func TestOlderOperator(t *testing.T) {
	program := filepath.Join(t.TempDir(), "operator")
	build := exec.CommandContext(t.Context(), "go", "build", "-ldflags", "-w -X github.com/quorate/quorate/internal/lib/version.Version=v0.1.3", "-o", program, "./cmd/operator")
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	operator := func(args ...string) string {
		c := exec.CommandContext(t.Context(), program, args...)
		c.Env = append(os.Environ(), "KUBECONFIG="+server.kubeconfig)
		out, err := c.CombinedOutput()
		if err != nil {
			return "refused: " + string(out)
		}
		return string(out)
	}
	release := func(to string) {
		mustKubectl(t, "", "annotate", "--overwrite", "crd/etcdclusters.etcd.quorate.dev", "etcd.quorate.dev/release="+to)
	}
	defer release("v0.1.0")

	release("v0.1.0")
	if out := operator("install-crds"); !strings.Contains(out, "applied etcdclusters.etcd.quorate.dev v0.1.3") {
		t.Errorf("it installs: %s", out)
	}
	release("v0.2.0")
	for _, args := range [][]string{{"install-crds"}, {"--metrics-bind-address=0", "--health-probe-bind-address=0"}} {
		if out := operator(args...); !strings.HasPrefix(out, "refused: ") || !strings.Contains(out, "is from Quorate v0.2.0, and this is v0.1.3") {
			t.Errorf("operator %v: %s", args, out)
		}
	}
	if got := mustKubectl(t, "", "get", "crd/etcdclusters.etcd.quorate.dev", "-o", `jsonpath={.metadata.annotations.etcd\.quorate\.dev/release}`); got != "v0.2.0" {
		t.Errorf("the definition is now from %s", got)
	}
}
