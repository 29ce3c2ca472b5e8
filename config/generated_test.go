package config

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

// TestGenerated verifies that the CRDs, the generated code in the api module and the API reference match the Go types.
func TestGenerated(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles the generators; make lint runs it")
	}
	crdDir, apiDir, referencePath := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "reference.md")
	if err := os.CopyFS(apiDir, os.DirFS("../api")); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("go", "run", "./hack/crdgen", "-crd", crdDir, "-api", apiDir, "-reference", referencePath)
	cmd.Dir = ".."
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for generated, committed := range map[string]string{crdDir: "crd/bases", apiDir: "../api", referencePath: "../docs/reference.md"} {
		if out, err := exec.Command("diff", "--recursive", "--brief", generated, committed).CombinedOutput(); err != nil {
			t.Errorf("%s is out of date: run `make generate`\n%s", committed, out)
		}
	}
}

// TestChart verifies that the manifests in the operator's chart match the kustomizations, and the schema of the cluster's chart the CRDs.
func TestChart(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles the generators; make lint runs it")
	}
	outDir := t.TempDir()
	cmd := exec.Command("go", "run", "./hack/chart", "-out", outDir, "-schema", filepath.Join(outDir, "values.schema.json"))
	cmd.Dir = ".."
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	checkUpToDate(t, filepath.Join(outDir, "*.yaml"), "../charts/quorate/files")
	checkUpToDate(t, filepath.Join(outDir, "*.json"), "../charts/etcd-cluster")
}

// TestMetricsPage verifies that docs/metrics.md lists the metrics that the code declares.
func TestMetricsPage(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles the generators; make lint runs it")
	}
	outDir := t.TempDir()
	cmd := exec.Command("go", "run", "./hack/metrics", "-out", filepath.Join(outDir, "metrics.md"))
	cmd.Dir = ".."
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	checkUpToDate(t, filepath.Join(outDir, "*.md"), "../docs")
}

// TestOneRelease verifies that the images, the CRDs and the chart all refer to the same Quorate version.
func TestOneRelease(t *testing.T) {
	want := regexp.MustCompile(`(?m)^VERSION \?= (v\S+)$`).FindSubmatch(readFile(t, "../hack/make/images.mk"))
	if want == nil {
		t.Fatal("hack/make/images.mk names no VERSION")
	}
	const imagePattern = `(?m)ghcr\.io/quorate/\w+:(v\S+?)(?:-etcd\S+)?$`
	for file, pattern := range map[string]string{
		"operator/deployment.yaml":          imagePattern,
		"explorer/deployment.yaml":          imagePattern,
		"crd/kustomization.yaml":            `etcd\.quorate\.dev/release: (\S+)`,
		"../go.mod":                         `quorate/quorate/api (\S+)`,
		"../go.work":                        `quorate/quorate/api (\S+)`,
		"../charts/etcd-cluster/Chart.yaml": `(?m)^appVersion: (\S+)$`,
		"../charts/quorate/Chart.yaml":      `(?m)^appVersion: (\S+)$`,
	} {
		matches := regexp.MustCompile(pattern).FindAllSubmatch(readFile(t, file), -1)
		if len(matches) == 0 {
			t.Errorf("%s names no release", file)
		}
		for _, release := range matches {
			if !bytes.Equal(release[1], want[1]) {
				t.Errorf("%s names release %s, and hack/make/images.mk %s", file, release[1], want[1])
			}
		}
	}
}

func checkUpToDate(t *testing.T, pattern, committedDir string) {
	t.Helper()
	for _, generated := range mustGlob(t, pattern) {
		committed := filepath.Join(committedDir, filepath.Base(generated))
		if !bytes.Equal(readFile(t, generated), readFile(t, committed)) {
			t.Errorf("%s is out of date: run `make generate`", committed)
		}
	}
}

func mustGlob(t *testing.T, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) == 0 {
		t.Fatalf("nothing matches %s: %v", pattern, err)
	}
	return paths
}
