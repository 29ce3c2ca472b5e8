//go:build envtest

package plugin

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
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

// TestPluginDrill verifies the documented permissions of drill.
func TestPluginDrill(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	s := &v1alpha1.EtcdBackupSchedule{
		Namespace: c.namespace, Name: "nightly",
		Spec: v1alpha1.EtcdBackupScheduleSpec{ClusterName: "demo", Schedule: "@daily", Drill: &v1alpha1.BackupDrill{}},
	}
	createObjects(t, s)
	startFakeController(t, s, &v1alpha1.EtcdBackupScheduleList{}, func(s *v1alpha1.EtcdBackupSchedule) bool {
		value := s.Annotations[v1alpha1.AnnotationRequest]
		isNew := value != "" && s.Status.Request == nil
		s.Status.Request = &v1alpha1.RequestStatus{Value: value, Phase: v1alpha1.RequestCompleted, Message: "The keys are equal.", LastUpdateTime: metav1.Now()}
		return isNew
	})

	printed := c.newUserFor("drill").run(0, "", "drill")
	t.Log(printed)
	assertContains(t, printed, "The keys are equal.")
}
