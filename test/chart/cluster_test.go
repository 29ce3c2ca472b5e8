//go:build helm

package chart

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

const fullValues = `{storeVolume: {size: 1Gi, storageClassName: ""}, schedule: {schedule: "0 * * * *"}, users: {app: {admin: true}, removed: null},
  cluster: {commonMetadata: {labels: {team: a}}}, annotations: {helm.sh/resource-policy: other}}`

// TestClusterChartRejects verifies that a mistake in the values is refused by name.
func TestClusterChartRejects(t *testing.T) {
	chart := copyClusterChart(t, t.TempDir())
	for _, c := range []struct{ values, want string }{
		{"replicaCount: 3", "'replicaCount' not allowed"},
		{"cluster: {storage: {class: fast}}", "'class' not allowed"},
		{"cluster: {podTemplate: {tolerations: [{kee: a}]}}", "'kee' not allowed"},
		{"cluster: {version: 3.7}", "want string"},
		{"store: {url: s3://b, encryption: {secretName: a, key: b}}", "'key' not allowed"},
		{"storeVolume: {size: 1Gi, class: a}", "'class' not allowed"},
		{"schedule: {clusterName: other}", "'clusterName' not allowed"},
		{"users: {a: {permissions: [{prefix: /a, access: All}]}}", "ReadWrite"},
		{"users: {a: {}}", "/users/a"},
		{"store: {region: a}", "either store.url or storeVolume.size"},
		{"{store: {url: s3://b}, storeVolume: {size: 1Gi}}", "either store.url or storeVolume.size"},
		{"storeVolume: {storageClassName: a}", "storeVolume.size is missing"},
		{"{store: {url: s3://b}, cluster: {storeName: other}}", "names another store"},
		{"schedule: {schedule: '0 * * * *'}", "has no store"},
		{"{store: {url: s3://b}, schedule: {immediate: true}}", "schedule.schedule is missing"},
		{"{users: {a: {admin: true}}, cluster: {auth: {mode: Disabled}}}", "users need authentication"},
		{"fullnameOverride: " + strings.Repeat("a", 53), "at most 52"},
	} {
		cmd := exec.CommandContext(t.Context(), "../../bin/helm", "template", "demo", chart, "--values", "-")
		cmd.Stdin = strings.NewReader(c.values)
		if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), c.want) {
			t.Errorf("%s: want a refusal with %q, got %v\n%s", c.values, c.want, err, out)
		}
	}
}

// TestClusterChartAsDependency renders three aliases, of which one is disabled, with the kinds that Argo CD passes while
// the operator is missing.
func TestClusterChartAsDependency(t *testing.T) {
	parent := t.TempDir()
	copyClusterChart(t, filepath.Join(parent, "charts", "etcd-cluster"))
	definition := "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies:\n"
	for _, alias := range []string{"db", "lockStore", "unused"} {
		definition += "- {name: etcd-cluster, version: '>=0.0.0-0', alias: " + alias + "}\n"
	}
	if err := os.WriteFile(filepath.Join(parent, "Chart.yaml"), []byte(definition), 0o600); err != nil {
		t.Fatal(err)
	}
	values := "global: {imageRegistry: a}\ndb: " + fullValues + "\nunused: {enabled: false, " + fullValues[1:]
	args := []string{"template", "shop", parent, "--namespace=ns", "--values=-", "--api-versions=v1/Pod"}
	text := runHelm(t, values, args...)
	if text != runHelm(t, values, args...) {
		t.Error("the same values render differently")
	}
	var got []string
	for _, o := range parseObjects(t, text) {
		got = append(got, o.String()+" "+o.Labels["team"]+" "+o.Annotations["helm.sh/resource-policy"])
	}
	want := []string{
		"EtcdBackupSchedule ns/shop-db a other", "EtcdBackupStore ns/shop-db a other", "EtcdCluster ns/shop-db a other", "EtcdCluster ns/shop-lockstore  ",
		"EtcdUser ns/app a other", "PersistentVolumeClaim ns/shop-db-backups a keep",
	}
	if slices.Sort(got); !slices.Equal(got, want) || !strings.Contains(text, `storageClassName: ""`) {
		t.Errorf("got %q, want %q\n%s", got, want, text)
	}
}

// TestProductionValues verifies that the values for production render the objects of the sample, with the same names and specs.
func TestProductionValues(t *testing.T) {
	parseSpecs := func(text string) map[string]any {
		specs := map[string]any{}
		for document := range strings.SplitSeq(text, "\n---\n") {
			var o struct {
				Kind     string
				Metadata struct{ Name string }
				Spec     any
			}
			if err := yaml.Unmarshal([]byte(document), &o); err != nil {
				t.Fatal(err)
			}
			specs[o.Kind+" "+o.Metadata.Name] = o.Spec
		}
		return specs
	}
	sample, err := os.ReadFile("../../config/samples/production.yaml")
	if err != nil {
		t.Fatal(err)
	}
	chart := copyClusterChart(t, t.TempDir())
	rendered := runHelm(t, "", "template", "production", chart, "--values", chart+"/examples/production.yaml")
	if diff := cmp.Diff(parseSpecs(string(sample)), parseSpecs(rendered)); diff != "" {
		t.Errorf("-sample +chart:\n%s", diff)
	}
}

// TestClusterNotes verifies that the notes offer HTTP only if the cluster serves it.
func TestClusterNotes(t *testing.T) {
	chart := copyClusterChart(t, t.TempDir())
	for values, wantHTTP := range map[string]bool{
		"": false, "cluster: {tls: {plaintext: Never}}": false, "cluster: {tls: {plaintext: WithPassword}}": true, "cluster: {tls: {plaintext: Anonymous}}": true,
	} {
		notes := runHelm(t, values, "install", "demo", chart, "--dry-run=client", "--namespace=ns", "--values=-")
		if !strings.Contains(notes, "https://demo-client.ns.svc:2379") || strings.Contains(notes, "http://demo-client.ns.svc:2379") != wantHTTP {
			t.Errorf("with the values %q:\n%s", values, notes)
		}
	}
}

// TestClusterNotesOnFirstDay verifies that the notes have the answer exactly for a cluster that may ask whether to start empty.
func TestClusterNotesOnFirstDay(t *testing.T) {
	chart := copyClusterChart(t, t.TempDir())
	for cluster, asks := range map[string]bool{
		"":                         false,
		"bootstrap: {restore: {}}": true,
		"bootstrap: {restore: {}, ifNoBackup: Fail}":       true,
		"bootstrap: {restore: {}, ifNoBackup: StartEmpty}": false,
		"bootstrap: {restore: {backupName: first}}":        false,
	} {
		values := "{storeVolume: {size: 1Gi}, cluster: {" + cluster + "}}"
		notes := runHelm(t, values, "install", "demo", chart, "--dry-run=client", "--values=-")
		if strings.Contains(notes, "etcd.quorate.dev/start-empty=") != asks {
			t.Errorf("with the values %q:\n%s", values, notes)
		}
	}
}

func copyClusterChart(t *testing.T, dir string) string {
	t.Helper()
	if err := os.CopyFS(dir, os.DirFS("../../charts/etcd-cluster")); err != nil {
		t.Fatal(err)
	}
	return dir
}
