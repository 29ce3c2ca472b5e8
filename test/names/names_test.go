package names

import (
	"encoding/json"
	"flag"
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/config/crd"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/resource"
)

const repoRoot, listFile = "../..", "promised.txt"

var update = flag.Bool("update", false, "add new names to "+listFile)

// TestPromisedNames verifies that the code still produces every name in the list, and that the list has every such name.
func TestPromisedNames(t *testing.T) {
	var comments, promised []string
	for line := range strings.Lines(readFile(t, listFile)) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "#") {
			comments = append(comments, line)
		} else if line != "" {
			promised = append(promised, line)
		}
	}
	produced := slices.Concat(listConstants(t), listObjectNames(), listMetrics(t), listChartValues(t, "quorate"), listChartValues(t, "etcd-cluster"))
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(promised, produced))))
	for _, name := range all {
		switch {
		case !slices.Contains(produced, name):
			t.Errorf("%q is promised to users, but the code no longer has it. Bring it back: see docs/compatibility.md#api", name)
		case !slices.Contains(promised, name) && !*update:
			t.Errorf("%q is new. If later releases can keep it, run: go test ./test/names -update", name)
		}
	}
	if *update {
		must(t, os.WriteFile(listFile, []byte(strings.Join(slices.Concat(comments, all), "\n")+"\n"), 0o600))
	}
}

// listConstants returns the condition types, labels and annotations that the API declares, and the annotations for users
// that other packages do.
func listConstants(t *testing.T) []string {
	names := []string{"annotation " + access.AnnotationExplorerUser, "annotation " + crd.AnnotationRelease}
	paths, err := filepath.Glob(filepath.Join(repoRoot, "api/v1alpha1/*.go"))
	must(t, err)
	fileSet := token.NewFileSet()
	var files []*ast.File
	for _, path := range paths {
		if !strings.HasSuffix(path, "_test.go") {
			file, err := parser.ParseFile(fileSet, path, nil, 0)
			must(t, err)
			files = append(files, file)
		}
	}
	// The constants need no imports, so the errors about those do not matter.
	api, _ := (&types.Config{Error: func(error) {}}).Check("v1alpha1", fileSet, files, nil)
	for _, name := range api.Scope().Names() {
		for _, kind := range []string{"Condition", "Label", "Annotation"} {
			if c, ok := api.Scope().Lookup(name).(*types.Const); ok && strings.HasPrefix(name, kind) {
				names = append(names, strings.ToLower(kind)+" "+constant.StringVal(c.Val()))
			}
		}
	}
	return names
}

// listObjectNames returns the names of the Secrets and Services that the operator builds, and the labels of the members' pods.
func listObjectNames() (names []string) {
	cluster, user := &v1alpha1.EtcdCluster{}, &v1alpha1.EtcdUser{}
	cluster.Name, cluster.Spec.Version, cluster.Spec.TLS.IssuerRef = "CLUSTER", "3.7", &v1alpha1.IssuerReference{Name: "issuer"}
	user.Name, user.Spec.ClusterName = "USER", cluster.Name
	plan := resource.PKIPlan(cluster, nil)
	for _, kind := range append(plan.Kinds(), pki.WALTLS) {
		names = append(names, "secret "+resource.Secret(cluster, kind, nil).Name)
	}
	names = append(names, "secret "+user.SecretName(), "secret "+plan.Sources[pki.ServerSource])
	for _, object := range resource.BuildObjects(resource.Inputs{Cluster: cluster, Replicas: 3, Voters: 3}) {
		switch o := object.(type) {
		case *corev1.Service:
			names = append(names, "service "+o.Name)
		case *appsv1.StatefulSet:
			for key, value := range o.Spec.Template.Labels {
				names = append(names, fmt.Sprintf("pod-label %s=%s", key, value))
			}
		}
	}
	return names
}

// listMetrics returns Quorate's own metrics with their types and labels. TestMetricsPage verifies that the page is generated from the code.
func listMetrics(t *testing.T) (names []string) {
	rows := regexp.MustCompile("(?m)^\\| `(quorate_\\w+)` \\| (\\w+) \\| (.*?) \\|")
	for _, row := range rows.FindAllStringSubmatch(readFile(t, filepath.Join(repoRoot, "docs/metrics.md")), -1) {
		labels := slices.Sorted(slices.Values(regexp.MustCompile(`\w+`).FindAllString(row[3], -1)))
		names = append(names, fmt.Sprintf("metric %s{%s} %s", row[1], strings.Join(labels, ","), row[2]))
	}
	return names
}

type valuesSchema struct {
	Properties map[string]valuesSchema `json:"properties"`
}

// listChartValues returns the paths in the schema of a chart, which rejects all other values.
func listChartValues(t *testing.T, chart string) []string {
	var root valuesSchema
	must(t, json.Unmarshal([]byte(readFile(t, filepath.Join(repoRoot, "charts", chart, "values.schema.json"))), &root))
	if chart == "etcd-cluster" {
		for _, spec := range []string{"cluster", "store", "schedule"} { // `make lint-crds` compares the fields of these specs.
			if _, ok := root.Properties[spec]; ok {
				root.Properties[spec] = valuesSchema{}
			}
		}
	}
	return root.listPaths("value " + chart + ": ")
}

func (s valuesSchema) listPaths(prefix string) (paths []string) {
	for name, child := range s.Properties {
		paths = append(append(paths, prefix+name), child.listPaths(prefix+name+".")...)
	}
	return paths
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	must(t, err)
	return string(content)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
