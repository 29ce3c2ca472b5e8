package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/operator-framework/api/pkg/manifests"
	appsv1 "k8s.io/api/apps/v1"
)

// installation is what `make install-yaml` writes, for a release of the test's own.
func installation(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "install.yaml")
	out, err := exec.CommandContext(t.Context(), "make", "--no-print-directory", "-C", "../../..", "install-yaml", "VERSION=v9.8.7", "INSTALL_YAML="+file).CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func from(t *testing.T, manifests string) sources {
	t.Helper()
	s := sources{chart: "../../../charts/quorate/Chart.yaml", samples: "../../../config/samples", icon: "../../../internal/explorer/page/src/icon.svg"}
	s.manifests, s.images = filepath.Join(t.TempDir(), "install.yaml"), filepath.Join(t.TempDir(), "images.txt")
	images := "ghcr.io/quorate/operator:v9.8.7@" + digest("a") + "\nghcr.io/quorate/backup:v9.8.7@" + digest("b") + "\nghcr.io/quorate/member:v9.8.7-etcd3.7.3@" + digest("c") + "\n"
	for file, text := range map[string]string{s.manifests: manifests, s.images: images} {
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func digest(digit string) string { return "sha256:" + strings.Repeat(digit, 64) }

// TestBundle: OLM's own library finds nothing wrong, and the bundle installs all that `kubectl apply` does, by digests.
func TestBundle(t *testing.T) {
	s, out := from(t, installation(t)), t.TempDir()
	if err := run(s, out); err != nil {
		t.Fatal(err)
	}
	made, err := manifests.GetBundleFromDir(out)
	if err != nil {
		t.Fatal(err)
	}
	if made.CSV.Name != "quorate.v9.8.7" || made.CSV.Spec.RelatedImages[0].Name != "operator-v9.8.7" {
		t.Errorf("it is %s with the images %v", made.CSV.Name, made.CSV.Spec.RelatedImages)
	}
	objects, err := objectsOf(s.manifests)
	if err != nil {
		t.Fatal(err)
	}
	strategy := made.CSV.Spec.InstallStrategy.StrategySpec
	missing := len(objects) - len(made.Objects) + 1 // the ClusterServiceVersion
	bindings := len(strategy.ClusterPermissions) + len(strategy.Permissions)
	if want := 3 + 2*bindings + 2; missing != want { // Namespace, ServiceAccount, Deployment; a role with each binding; the admission policy and its binding
		t.Errorf("%d of %d objects are not in the bundle, want %d that OLM makes or cannot install", missing, len(objects), want)
	}
	deployment := &appsv1.Deployment{}
	if err := (&bundle{objects: objects}).one("Deployment", deployment); err != nil {
		t.Fatal(err)
	}
	operator := &deployment.Spec.Template.Spec.Containers[0]
	operator.Image += "@" + digest("a")
	operator.Args[2] = "--backup-image=ghcr.io/quorate/backup:v9.8.7@" + digest("b")
	operator.Args = append(operator.Args, "--member-digest=3.7.3="+digest("c"))
	if diff := cmp.Diff(deployment.Spec, strategy.DeploymentSpecs[0].Spec); diff != "" {
		t.Errorf("the Deployment differs:\n%s", diff)
	}
}

// TestWrongBundle: what OLM could not install is an error when the bundle is made.
func TestWrongBundle(t *testing.T) {
	whole := installation(t)
	for wrong, c := range map[string]struct{ old, new, want string }{
		"two owners of the rights": {"  name: quorate-operator\n  namespace: quorate-system\n---", "  name: other\n  namespace: quorate-system\n---", "OLM can bind no other"},
		"no release":               {"ghcr.io/quorate/operator:v9.8.7", "ghcr.io/quorate/operator:latest", "operator:latest"},
		"a kind without its name":  {"kind: EtcdRestore\n", "kind: EtcdOther\n", "EtcdRestore"},
	} {
		if !strings.Contains(whole, c.old) {
			t.Fatalf("the manifests have no %q", c.old)
		}
		if err := run(from(t, strings.ReplaceAll(whole, c.old, c.new)), t.TempDir()); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", wrong, err)
		}
	}
}
