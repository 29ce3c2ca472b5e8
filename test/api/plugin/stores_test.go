//go:build envtest

package plugin

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/quorate/quorate/internal/plugin/plugintest"
)

func createStore(t *testing.T, namespace string) {
	store := plugintest.NewStore("main")
	store.Namespace = namespace
	status := store.Status
	createObjects(t, store)
	store.Status = status
	plugintest.Must(t, server.Status().Update(t.Context(), store))
}

// TestPluginBackupKeys verifies the documented permissions, and that the exported Secret can be created elsewhere.
func TestPluginBackupKeys(t *testing.T) {
	t.Parallel()
	user := newCluster(t, 1).newUserFor("backup-keys")
	assertContains(t, user.run(0, "", "backup-keys", "keys"), "--export")
	assertContains(t, user.run(0, "", "backup-keys", "keys", "--rotate"), "new signing key")
	secret := &corev1.Secret{}
	plugintest.Must(t, yaml.Unmarshal([]byte(user.run(0, "", "backup-keys", "keys", "--export")), secret))
	if secret.Namespace != "" || secret.UID != "" || len(secret.Data) != 4 {
		t.Errorf("the exported Secret has %d keys and the metadata %v", len(secret.Data), secret.ObjectMeta)
	}
	secret.Namespace, secret.Name = metav1.NamespaceDefault, ""
	secret.GenerateName = "keys-"
	createObjects(t, secret)
}

// TestPluginListsStores verifies that the documented permissions of status cover stores.
func TestPluginListsStores(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	createStore(t, c.namespace)
	if printed := c.newUserFor("status").run(0, "", "status"); !strings.Contains(printed, "etcdbackupstore/main") || strings.Contains(printed, "Warning") {
		t.Errorf("the output is:\n%s", printed)
	}
}
