//go:build helm

package chart

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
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
		definition += "- {name: etcd-cluster, version: '*', alias: " + alias + "}\n"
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

func copyClusterChart(t *testing.T, dir string) string {
	t.Helper()
	if err := os.CopyFS(dir, os.DirFS("../../charts/etcd-cluster")); err != nil {
		t.Fatal(err)
	}
	return dir
}
