package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/blang/semver/v4"
	"github.com/google/go-cmp/cmp"
	"github.com/operator-framework/api/pkg/manifests"
	appsv1 "k8s.io/api/apps/v1"
)

// renderInstallYAML returns the output of `make install-yaml` for a test version.
func renderInstallYAML(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "install.yaml")
	out, err := exec.CommandContext(t.Context(), "make", "--no-print-directory", "-C", "../../..",
		"install-yaml", "VERSION=v9.8.7", "INSTALL_YAML="+file).CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func newTestSources(t *testing.T, manifests string) sources {
	t.Helper()
	s := sources{chart: "../../../charts/quorate/Chart.yaml", samples: "../../../config/samples", icon: "../../../internal/explorer/page/src/icon.svg"}
	s.manifests, s.images = filepath.Join(t.TempDir(), "install.yaml"), filepath.Join(t.TempDir(), "images.txt")
	images := "ghcr.io/quorate/operator:v9.8.7@" + fakeDigest("a") + "\nghcr.io/quorate/backup:v9.8.7@" + fakeDigest("b") +
		"\nghcr.io/quorate/member:v9.8.7-etcd3.7.3@" + fakeDigest("c") + "\n"
	for file, text := range map[string]string{s.manifests: manifests, s.images: images} {
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func fakeDigest(digit string) string { return "sha256:" + strings.Repeat(digit, 64) }

// TestBundle verifies that the bundle passes OLM's validation, and installs the same objects as `kubectl apply`, with
// images pinned by digest.
func TestBundle(t *testing.T) {
	installYAML := renderInstallYAML(t)
	s, out := newTestSources(t, installYAML), t.TempDir()
	if err := run(s, out); err != nil {
		t.Fatal(err)
	}
	got, err := manifests.GetBundleFromDir(out)
	if err != nil {
		t.Fatal(err)
	}
	if got.CSV.Name != "quorate.v9.8.7" || got.CSV.Spec.RelatedImages[0].Name != "operator-v9.8.7" {
		t.Errorf("got the ClusterServiceVersion %s with the images %v", got.CSV.Name, got.CSV.Spec.RelatedImages)
	}
	if m := got.CSV.Spec.Maintainers; len(m) == 0 || m[0].Name == "" || m[0].Email == "" {
		t.Errorf("OpenShift's catalog refuses the maintainers %v", m)
	}
	objects, err := readObjects(s.manifests)
	if err != nil {
		t.Fatal(err)
	}
	strategy := got.CSV.Spec.InstallStrategy.StrategySpec
	missing := len(objects) - len(got.Objects) + 1 // the ClusterServiceVersion exists only in the bundle
	bindings := len(strategy.ClusterPermissions) + len(strategy.Permissions)
	policies := strings.Count(installYAML, "\nkind: ValidatingAdmissionPolicy\n")
	// The bundle omits the Namespace, ServiceAccount and Deployment, each binding with its role, and each admission
	// policy with its binding.
	if want := 3 + 2*bindings + 2*policies; missing != want {
		t.Errorf("%d of %d objects are not in the bundle, want %d that OLM makes or cannot install", missing, len(objects), want)
	}
	deployment := &appsv1.Deployment{}
	if err := (&bundle{objects: objects}).getFirstOfKind("Deployment", deployment); err != nil {
		t.Fatal(err)
	}
	operator := &deployment.Spec.Template.Spec.Containers[0]
	operator.Image += "@" + fakeDigest("a")
	operator.Args[2] = "--backup-image=ghcr.io/quorate/backup:v9.8.7@" + fakeDigest("b")
	operator.Args = append(operator.Args, "--member-digest=3.7.3="+fakeDigest("c"))
	if diff := cmp.Diff(deployment.Spec, strategy.DeploymentSpecs[0].Spec); diff != "" {
		t.Errorf("the Deployment differs:\n%s", diff)
	}
}

// TestSkipRange verifies that OLM upgrades by at most one minor release.
func TestSkipRange(t *testing.T) {
	for _, c := range []struct {
		from, to string
		want     bool
	}{
		{"0.2.0", "0.3.1", true}, {"0.2.0-rc.1", "0.3.1", true}, {"0.3.0", "0.3.1", true}, {"0.1.9", "0.3.1", false}, {"0.3.1", "0.3.1", false},
		{"0.1.0-rc.1", "0.1.0", true}, {"0.1.0-rc.9", "0.1.0-rc.10", true}, {"0.1.0", "0.1.0-rc.1", false}, {"1.0.0", "1.0.1", true},
	} {
		skipRange := formatSkipRange(semver.MustParse(c.to))
		if got := semver.MustParseRange(skipRange)(semver.MustParse(c.from)); got != c.want {
			t.Errorf("%s has the range %q, which includes %s: %t", c.to, skipRange, c.from, got)
		}
	}
}

// TestInvalidManifests verifies that building the bundle fails for manifests that OLM could not install.
func TestInvalidManifests(t *testing.T) {
	installYAML := renderInstallYAML(t)
	for caseName, c := range map[string]struct{ old, new, want string }{
		"binding for another ServiceAccount": {
			"  name: quorate-operator\n  namespace: quorate-system\n---", "  name: other\n  namespace: quorate-system\n---", "OLM can bind no other",
		},
		"tag is not a version":  {"ghcr.io/quorate/operator:v9.8.7", "ghcr.io/quorate/operator:latest", "operator:latest"},
		"example without a CRD": {"kind: EtcdRestore\n", "kind: EtcdOther\n", "EtcdRestore"},
	} {
		if !strings.Contains(installYAML, c.old) {
			t.Fatalf("the manifests have no %q", c.old)
		}
		if err := run(newTestSources(t, strings.ReplaceAll(installYAML, c.old, c.new)), t.TempDir()); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", caseName, err)
		}
	}
}
