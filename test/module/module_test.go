package module

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestInstallByVersion verifies that `go install PACKAGE@VERSION` works. Go rejects it if the module's go.mod has a
// replace directive.
func TestInstallByVersion(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles a release of the module")
	}
	r, dir := publishRelease(t), t.TempDir()
	r.run(t, dir, "go", "install", rootModule+"/cmd/kubectl-quorate@"+r.version)
	if out := r.run(t, dir, filepath.Join(dir, "kubectl-quorate"), "--version"); !strings.Contains(out, r.version) {
		t.Errorf("release %s reports the version: %s", r.version, out)
	}
}

// TestImportAPI verifies that the API module depends only on the Kubernetes API types and their dependencies, and not
// on the operator.
func TestImportAPI(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles a release of the module")
	}
	r, dir := publishRelease(t), t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/consumer")); err != nil {
		t.Fatal(err)
	}
	r.run(t, dir, "go", "mod", "init", "example.com/consumer")
	r.run(t, dir, "go", "get", apiModule+"/v1alpha1@"+r.version)
	r.run(t, dir, "go", "build", "-o", "consumer", ".")
	if out := r.run(t, dir, filepath.Join(dir, "consumer")); out != "demo 3.7.3 etcd.quorate.dev/v1alpha1\n" {
		t.Errorf("it prints %q", out)
	}

	want := []string{
		"example.com/consumer", "github.com/fxamacker/cbor/v2", "github.com/go-logr/logr", "github.com/json-iterator/go",
		"github.com/modern-go/concurrent", "github.com/modern-go/reflect2", "github.com/quorate/quorate/api", "github.com/x448/float16",
		"go.yaml.in/yaml/v2", "golang.org/x/net", "golang.org/x/text", "gopkg.in/inf.v0", "k8s.io/api", "k8s.io/apimachinery",
		"k8s.io/klog/v2", "k8s.io/kube-openapi", "k8s.io/utils", "sigs.k8s.io/json", "sigs.k8s.io/randfill",
		"sigs.k8s.io/structured-merge-diff/v6",
	}
	packages := r.run(t, dir, "go", "list", "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}", ".")
	modules := slices.Compact(slices.Sorted(slices.Values(strings.Fields(packages))))
	if !slices.Equal(modules, want) {
		t.Errorf("the binary depends on the modules\n%s\nwant\n%s", strings.Join(modules, "\n"), strings.Join(want, "\n"))
	}
}
