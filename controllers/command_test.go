//go:build envtest

package controllers

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
)

// runCommand runs the command of an advice in a shell, with the real kubectl and plugin.
func runCommand(t *testing.T, command string) {
	t.Helper()
	dir := t.TempDir()
	if strings.Contains(command, "kubectl quorate ") {
		if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", dir, "../cmd/kubectl-quorate").CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	kubeconfig := filepath.Join(dir, "kubeconfig")
	if err := os.WriteFile(kubeconfig, testEnv.KubeConfig, 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig, "KUBECACHEDIR="+t.TempDir(), "PATH="+dir+":"+testEnv.BinaryAssetsDirectory+":"+os.Getenv("PATH"))
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
}

// readReadmeCluster returns the EtcdCluster of the README.
func readReadmeCluster(t *testing.T) *v1alpha1.EtcdCluster {
	t.Helper()
	readme, err := os.ReadFile("../README.md")
	if err != nil {
		t.Fatal(err)
	}
	c := &v1alpha1.EtcdCluster{}
	if err := yaml.UnmarshalStrict(regexp.MustCompile("apiVersion: .*\nkind: EtcdCluster\n[^`]*").Find(readme), c); err != nil || c.Name == "" {
		t.Fatalf("the README has no valid EtcdCluster: %v", err)
	}
	return c
}

// commandValues fill the placeholders of the catalog, for the README's cluster.
var commandValues = []any{
	"orphan", "a/demo", "orphanNamespace", "a", "orphanName", "",
	"restore", "back", "ids", "a1, a2", "id", "a1", "pvc", "data-demo-0", "value", "f1-5", "approval", "demo-1-abc", "operator", "system/b",
	"version", "3.7.3", "replicas", 5, "size", "2Gi", "quota", "512Mi", "storageClass", "fast", "pause", "10s", "keys", "example.com/a, example.com/b",
	"cpu", "200m", "cpuLimit", "1", "memory", "512Mi", "memoryLimit", "1Gi", "taint", "dedicated", "pullSecret", "registry",
	"field", "nodeSelector", "path", "topologySpreadConstraints/0", "store", "other", "backup", "demo.20260101", "time", "2026-01-01T00:00:00Z",
	"timelines", "a1, a2", "exclude", "a1, demo.20260101", "original", "main", "newNamespace", "b", "newCluster", "demo",
	"uid", "0b0e6f2c-5c1d-4a7e-9a52-3d8f1c6b7e90", "start", "5f3a9c1e", "hibernation", "8d2b7e40",
}

// presupposedSpecs has what the README's spec must also have before Quorate gives an advice.
var presupposedSpecs = map[string]string{
	advice.AllowSecretMetadata.Name:       "auth: {mode: Enabled}",
	advice.StopManagingUsers.Name:         "auth: {mode: Enabled}",
	advice.BootstrapArchivedHistory.Name:  bootstrapSpec,
	advice.BootstrapOtherHistory.Name:     bootstrapSpec,
	advice.DeclareCopy.Name:               bootstrapSpec,
	advice.ExcludeAtBootstrap.Name:        bootstrapSpec,
	advice.ExcludeSuccessor.Name:          bootstrapSpec,
	advice.GiveCopyOwnStore.Name:          bootstrapSpec,
	advice.RecoverMovedCluster.Name:       bootstrapSpec,
	advice.SelectOwnInstead.Name:          bootstrapSpec,
	advice.SelectOwnNewest.Name:           bootstrapSpec,
	advice.RecoverOrphans.Name:            bootstrapSpec,
	advice.KeepRetainedVolumes.Name:       "{storeName: main, bootstrap: {restore: {claimName: snapshots, file: etcd.db}}}",
	advice.RemoveBootstrap.Name:           "bootstrap: {restore: {backupName: first}}",
	advice.ExcludeDescendant.Name:         bootstrapSpec,
	advice.RecoverFromScheduledStore.Name: "bootstrap: {restore: {storeName: former}}",
	advice.RecoverNewestBackup.Name:       "bootstrap: {restore: {backupName: first}}",
	advice.SelectMembers.Name:             "podTemplate: {topologySpreadConstraints: [{topologyKey: zone, maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]}",
}

const bootstrapSpec = "{storeName: main, bootstrap: {restore: {}}}"

// TestCommandsAreAccepted verifies that the API server accepts each command of the catalog that changes an EtcdCluster or an EtcdRestore.
// The planner's stories follow most of them, but know neither the schema nor its rules.
func TestCommandsAreAccepted(t *testing.T) {
	if testing.Short() {
		t.Skip("runs kubectl for each command")
	}
	t.Parallel()
	changePattern := regexp.MustCompile(`\b(?:patch|annotate)(?: --\S+)* etcd(cluster|restore)\.|"kind":"EtcdRestore"`)
	count := 0
	for _, entry := range advice.Catalog() {
		// kubectl has no dry run for a replacement. TestMisspelledNameInRestore and TestCheckDoesNotClearDamage run those commands.
		if !changePattern.MatchString(entry.Command) || strings.Contains(entry.Command, " replace --force ") {
			continue
		}
		count++
		t.Run(entry.Name, func(t *testing.T) {
			c := createCommandTargets(t, presupposedSpecs[entry.Name])
			for command := range strings.SplitSeq(entry.With(commandValues...).In(advice.Scope{Namespace: c.Namespace, Cluster: c.Name}).Command, " && ") {
				if match := changePattern.FindStringSubmatch(command); match != nil {
					checkCommand(t, command, match[1])
				}
			}
		})
	}
	if count < 40 {
		t.Errorf("only %d entries have such a command", count)
	}
}

// createCommandTargets creates the README's cluster with more spec, as formed, and an EtcdRestore.
func createCommandTargets(t *testing.T, spec string) *v1alpha1.EtcdCluster {
	c := createCluster(t, func(c *v1alpha1.EtcdCluster) {
		c.Spec = readReadmeCluster(t).Spec
		if err := yaml.UnmarshalStrict([]byte(spec), &c.Spec); err != nil {
			t.Fatal(err)
		}
	})
	c.Status.ClusterID = clusterID.String()
	updateStatus(t, c)
	create(t, &v1alpha1.EtcdRestore{
		Namespace: c.Namespace, Name: "back",
		Spec: v1alpha1.EtcdRestoreSpec{ClusterName: c.Name, Source: v1alpha1.RestoreSourceSurvivor},
	})
	return c
}

// checkCommand makes a dry run. kubectl patch has no strict validation, but the API server warns of an unknown field, unless the patch removes it.
func checkCommand(t *testing.T, command, kind string) {
	if placeholder := regexp.MustCompile(`[ "=/\[][A-Z][A-Z_]+\b`).FindString(command); placeholder != "" {
		t.Fatalf("commandValues has no value for %s in: %s", placeholder[1:], command)
	}
	if _, patch, isMerge := strings.Cut(command, "--type merge -p "); isMerge {
		object := map[string]any{"cluster": &v1alpha1.EtcdCluster{}, "restore": &v1alpha1.EtcdRestore{}}[kind]
		if err := yaml.UnmarshalStrict([]byte(strings.Trim(patch, "'")), object); err != nil {
			t.Errorf("%s: %v", command, err)
		}
	}
	runCommand(t, command+" --dry-run=server --warnings-as-errors")
}
