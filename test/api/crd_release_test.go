//go:build envtest

package api

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestOlderOperator verifies that the operator installs its CRDs, but neither replaces nor runs against the CRDs of a
// newer release.
func TestOlderOperator(t *testing.T) {
	if testing.Short() {
		t.Skip("links cmd/operator")
	}
	binary := filepath.Join(t.TempDir(), "operator")
	build := exec.CommandContext(t.Context(), "go", "build",
		"-ldflags", "-w -X github.com/quorate/quorate/internal/lib/version.Version=v0.1.3", "-o", binary, "./cmd/operator")
	build.Dir = repoRoot
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	runOperator := func(args ...string) string {
		c := exec.CommandContext(t.Context(), binary, args...)
		c.Env = append(os.Environ(), "KUBECONFIG="+server.kubeconfig)
		out, err := c.CombinedOutput()
		if err != nil {
			return "refused: " + string(out)
		}
		return string(out)
	}
	setCRDRelease := func(version string) {
		mustKubectl(t, "", "annotate", "--overwrite", "crd/etcdclusters.etcd.quorate.dev", "etcd.quorate.dev/release="+version)
	}
	defer setCRDRelease("v0.1.0")

	setCRDRelease("v0.1.0")
	if out := runOperator("install-crds"); !strings.Contains(out, "applied etcdclusters.etcd.quorate.dev v0.1.3") {
		t.Errorf("unexpected output of install-crds: %s", out)
	}
	setCRDRelease("v0.2.0")
	for _, args := range [][]string{{"install-crds"}, {"--metrics-bind-address=0", "--health-probe-bind-address=0"}} {
		if out := runOperator(args...); !strings.HasPrefix(out, "refused: ") || !strings.Contains(out, "is from Quorate v0.2.0, and this is v0.1.3") {
			t.Errorf("operator %v: %s", args, out)
		}
	}
	got := mustKubectl(t, "", "get", "crd/etcdclusters.etcd.quorate.dev", "-o", `jsonpath={.metadata.annotations.etcd\.quorate\.dev/release}`)
	if got != "v0.2.0" {
		t.Errorf("the CRD has release %s, want v0.2.0", got)
	}
}
