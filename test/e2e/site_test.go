//go:build e2e

package e2e

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// site is a namespace that a team manages with manifests and the plugin. It has the cluster demo, the schedule rare, and the
// Secret backup-keys. Its S3 server is in another namespace, and survives a disaster.
type site struct {
	*cluster
	server *store
}

// These constants are fields of the spec of a store, a cluster and a schedule.
const (
	protectedByKeys   = "encryption: {secretName: backup-keys}, signing: {secretName: backup-keys}"
	continueFromStore = "bootstrap: {ifNoBackup: StartEmpty, restore: {}}"
	withoutArchive    = "archive: {disabled: true}"
)

// newSite starts an S3 server, and returns a site that has only its Secrets.
func newSite(t *testing.T) *site {
	t.Helper()
	return newNamespace(t).startStoreServer("s3").addSite()
}

func (st *store) addSite() *site {
	st.t.Helper()
	s := &site{&cluster{newNamespace(st.t), "demo"}, st}
	s.create(st.copySecret(st.secretName()))
	s.runPlugin("backup-keys", "backup-keys")
	return s
}

// formatManifest returns an object of Quorate's API as YAML. Other metadata may follow the name, after a comma.
func formatManifest(kind, name string, spec ...string) string {
	return fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec: {%s}\n", v1alpha1.GroupVersion, kind, name, strings.Join(spec, ", "))
}

// storeManifest returns an EtcdBackupStore whose prefix in the bucket is its name. It is unencrypted unless spec has keys.
func (s *site) storeManifest(name string, spec ...string) string {
	if !strings.Contains(strings.Join(spec, ", "), "encryption:") {
		spec = append(spec, "unencrypted: true")
	}
	return s.literalStoreManifest(name, spec...)
}

// literalStoreManifest is storeManifest without a default for the choice of encryption.
func (s *site) literalStoreManifest(name string, spec ...string) string {
	return formatManifest(v1alpha1.KindEtcdBackupStore, name, append(spec, fmt.Sprintf("url: %q, secretName: %s", s.server.url(name), s.server.secretName()))...)
}

func clusterManifest(spec ...string) string {
	return formatManifest(v1alpha1.KindEtcdCluster, "demo", append(spec, "replicas: 1, storage: {size: 1Gi}, version: "+etcdVersion)...)
}

// scheduleManifest returns a schedule that makes its first backup at once, and has no regular run during a test. It archives only if spec says so.
func scheduleManifest(spec ...string) string {
	if !strings.Contains(strings.Join(spec, ", "), "archive:") {
		spec = append(spec, withoutArchive)
	}
	return formatManifest(v1alpha1.KindEtcdBackupSchedule, "rare", append(spec, `clusterName: demo, schedule: "0 0 29 2 *", immediate: true`)...)
}

// writeManifests returns the path of a new file with the manifests.
func (s *site) writeManifests(manifests ...string) string {
	s.t.Helper()
	file := filepath.Join(s.t.TempDir(), "manifests.yaml")
	must(s.t, os.WriteFile(file, []byte(strings.Join(manifests, "---\n")), 0o600))
	return file
}

func (s *site) apply(manifests ...string) {
	s.t.Helper()
	s.runKubectl("apply", "-f", s.writeManifests(manifests...))
}

func (s *site) runKubectl(args ...string) string {
	s.t.Helper()
	return kubectl(s.t, append([]string{"-n", s.namespace.name}, args...)...)
}

// loseNamespace deletes the namespace, and creates it again with only the two Secrets that a team keeps outside.
func (s *site) loseNamespace() {
	s.t.Helper()
	credentials, keys := s.copySecret(s.server.secretName()), s.copySecret("backup-keys")
	deleteNamespace(s.t, s.namespace.name)
	eventually(s.t, longTimeout, "the namespace is created again", func(ctx context.Context) error { return createNamespace(ctx, s.namespace.name) })
	credentials.Namespace = s.namespace.name
	eventually(s.t, mediumTimeout, "admission knows the new namespace", func(ctx context.Context) error { return testEnv.Create(ctx, credentials) })
	s.create(keys)
}

// waitForHealthy waits until the cluster is ready and BackupHealthy, with a message that contains every phrase.
func (s *site) waitForHealthy(phrases ...string) {
	s.t.Helper()
	s.waitForReady()
	s.waitForCondition(v1alpha1.ConditionBackupHealthy, metav1.ConditionTrue, string(reason.BackupRecent), phrases...)
}

func (s *site) waitForUnhealthy(cause reason.Reason, phrases ...string) {
	s.t.Helper()
	s.waitForCondition(v1alpha1.ConditionBackupHealthy, metav1.ConditionFalse, string(cause), phrases...)
}

// backUp makes a backup with the plugin, and returns it.
func (s *site) backUp(name string) *v1alpha1.EtcdBackup {
	s.t.Helper()
	s.runPlugin("backup", "demo", "--name", name)
	return (&backup{s.namespace, name}).waitForComplete()
}

// assertDownload checks that the plugin downloads the data of a backup by its name.
func (s *site) assertDownload(b *v1alpha1.EtcdBackup, flags ...string) {
	s.t.Helper()
	file := filepath.Join(s.t.TempDir(), "snapshot.db")
	s.runPlugin(append([]string{"download", b.Name, "--to", file}, flags...)...)
	content, err := os.ReadFile(file)
	must(s.t, err)
	if sum := fmt.Sprintf("%x", sha256.Sum256(content)); sum != b.Status.SHA256 {
		s.t.Errorf("the download of %s has SHA-256 %s, want %s", b.Name, sum, b.Status.SHA256)
	}
}

// runRefusedPlugin runs a plugin command that must fail, and returns its output.
func (s *site) runRefusedPlugin(args ...string) string {
	s.t.Helper()
	out, err := s.pluginCommand(longContext(s.t), args...).CombinedOutput()
	if err != nil {
		return string(out)
	}
	s.t.Fatalf("kubectl quorate %s succeeds:\n%s", strings.Join(args, " "), out)
	return ""
}

// listStored returns the keys of the cluster's objects in the named store.
func (s *site) listStored(storeName string) []string {
	s.t.Helper()
	return s.server.listKeys(path.Join(storeName, s.namespace.name, s.name) + "/")
}

// assertData checks that the cluster becomes ready with the saved keys, and has none under the prefix absent.
func (s *site) assertData(saved *keySet, absent string) {
	s.t.Helper()
	s.waitForReady()
	saved.verifyWith(s.client())
	(&keySet{s.cluster, absent, nil}).verify()
}
