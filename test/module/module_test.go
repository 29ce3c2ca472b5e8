package module

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestInstallByVersion: `go install PROGRAM@VERSION` works for everybody. Go refuses it for a module whose go.mod has a replace.
func TestInstallByVersion(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles a release of the module")
	}
	r, folder := publish(t), t.TempDir()
	r.run(t, folder, "go", "install", root+"/cmd/kubectl-quorate@"+r.version)
	if out := r.run(t, folder, filepath.Join(folder, "kubectl-quorate"), "--version"); !strings.Contains(out, r.version) {
		t.Errorf("release %s says of itself: %s", r.version, out)
	}
}

// TestImportAPI: who imports the API gets Kubernetes' types and what those are made of, and nothing of the operator.
func TestImportAPI(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles a release of the module")
	}
	r, folder := publish(t), t.TempDir()
	if err := os.CopyFS(folder, os.DirFS("testdata/stranger")); err != nil {
		t.Fatal(err)
	}
	r.run(t, folder, "go", "mod", "init", "example.com/stranger")
	r.run(t, folder, "go", "get", api+"/v1alpha1@"+r.version)
	r.run(t, folder, "go", "build", "-o", "stranger", ".")
	if out := r.run(t, folder, filepath.Join(folder, "stranger")); out != "demo 3.7.3 etcd.quorate.dev/v1alpha1\n" {
		t.Errorf("it prints %q", out)
	}

	want := []string{
		"example.com/stranger", "github.com/fxamacker/cbor/v2", "github.com/go-logr/logr", "github.com/json-iterator/go",
		"github.com/modern-go/concurrent", "github.com/modern-go/reflect2", "github.com/quorate/quorate/api", "github.com/x448/float16",
		"go.yaml.in/yaml/v2", "golang.org/x/net", "golang.org/x/text", "gopkg.in/inf.v0", "k8s.io/api", "k8s.io/apimachinery",
		"k8s.io/klog/v2", "k8s.io/kube-openapi", "k8s.io/utils", "sigs.k8s.io/json", "sigs.k8s.io/randfill",
		"sigs.k8s.io/structured-merge-diff/v6",
	}
	packages := r.run(t, folder, "go", "list", "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}", ".")
	modules := slices.Compact(slices.Sorted(slices.Values(strings.Fields(packages))))
	if !slices.Equal(modules, want) {
		t.Errorf("it is made of the modules\n%s\nwant\n%s", strings.Join(modules, "\n"), strings.Join(want, "\n"))
	}
}
