package config

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

// TestGenerated: the CRDs, the code in the api module and the reference are what the Go types say.
func TestGenerated(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles the generators; make lint runs it")
	}
	crds, api, page := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "reference.md")
	if err := os.CopyFS(api, os.DirFS("../api")); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("go", "run", "./hack/crdgen", "-crd", crds, "-api", api, "-reference", page)
	cmd.Dir = ".."
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for made, kept := range map[string]string{crds: "crd/bases", api: "../api", page: "../docs/reference.md"} {
		if out, err := exec.Command("diff", "--recursive", "--brief", made, kept).CombinedOutput(); err != nil {
			t.Errorf("%s is behind: run `make generate`\n%s", kept, out)
		}
	}
}

// TestChart: what the Helm chart installs is what kustomize makes of these folders.
func TestChart(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles the generators; make lint runs it")
	}
	made := t.TempDir()
	cmd := exec.Command("go", "run", "./hack/chart", "-out", made)
	cmd.Dir = ".."
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	compare(t, filepath.Join(made, "*.yaml"), "../charts/quorate/files")
}

// TestMetricsPage: docs/metrics.md has the metrics that the code declares.
func TestMetricsPage(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles the generators; make lint runs it")
	}
	made := t.TempDir()
	cmd := exec.Command("go", "run", "./hack/metrics", "-out", filepath.Join(made, "metrics.md"))
	cmd.Dir = ".."
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	compare(t, filepath.Join(made, "*.md"), "../docs")
}

// TestOneRelease: images, CustomResourceDefinitions and chart name one release of Quorate.
func TestOneRelease(t *testing.T) {
	want := regexp.MustCompile(`(?m)^VERSION \?= (v\S+)$`).FindSubmatch(read(t, "../hack/make/images.mk"))
	if want == nil {
		t.Fatal("hack/make/images.mk names no VERSION")
	}
	for file, pattern := range map[string]string{
		"operator/deployment.yaml":     `ghcr\.io/quorate/\w+:(v[0-9.]+[0-9])`,
		"explorer/deployment.yaml":     `ghcr\.io/quorate/\w+:(v[0-9.]+[0-9])`,
		"crd/kustomization.yaml":       `etcd\.quorate\.dev/release: (\S+)`,
		"../go.mod":                    `quorate/quorate/api (\S+)`,
		"../go.work":                   `quorate/quorate/api (\S+)`,
		"../charts/quorate/Chart.yaml": `(?m)^appVersion: (\S+)$`,
	} {
		found := regexp.MustCompile(pattern).FindAllSubmatch(read(t, file), -1)
		if len(found) == 0 {
			t.Errorf("%s names no release", file)
		}
		for _, release := range found {
			if !bytes.Equal(release[1], want[1]) {
				t.Errorf("%s names release %s, and hack/make/images.mk %s", file, release[1], want[1])
			}
		}
	}
}

func compare(t *testing.T, pattern, folder string) {
	t.Helper()
	for _, made := range files(t, pattern) {
		kept := filepath.Join(folder, filepath.Base(made))
		if !bytes.Equal(read(t, made), read(t, kept)) {
			t.Errorf("%s is behind: run `make generate`", kept)
		}
	}
}

func files(t *testing.T, pattern string) []string {
	t.Helper()
	found, err := filepath.Glob(pattern)
	if err != nil || len(found) == 0 {
		t.Fatalf("nothing matches %s: %v", pattern, err)
	}
	return found
}
