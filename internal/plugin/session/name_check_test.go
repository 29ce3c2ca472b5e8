package session_test

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestCheckNameAvailable verifies that a name is rejected if the new cluster would reuse existing PVCs, or conflict
// with a StatefulSet or Service.
func TestCheckNameAvailable(t *testing.T) {
	objectMeta := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Name: name} }
	leftoverPVC := &corev1.PersistentVolumeClaim{ObjectMeta: objectMeta("data-demo-0")}
	leftoverPVC.Labels = map[string]string{v1alpha1.LabelCluster: "demo"}
	sess := plugintest.NewSession(t, nil, leftoverPVC, &appsv1.StatefulSet{ObjectMeta: objectMeta("etcd")}, &corev1.Service{ObjectMeta: objectMeta("old-client")},
		&corev1.PersistentVolumeClaim{ObjectMeta: objectMeta("data-left-0")})
	checkName := func(name string) error {
		return sess.CheckNameAvailable(t.Context(), &v1alpha1.EtcdCluster{Namespace: "prod", Name: name})
	}
	plugintest.RequireExitCode(t, checkName("demo"), exit.Usage, "kubectl delete pvc -l etcd.quorate.dev/cluster=demo")
	plugintest.RequireExitCode(t, checkName("etcd"), exit.Usage, "StatefulSet etcd already exists")
	plugintest.RequireExitCode(t, checkName("old"), exit.Usage, "Service old-client already exists")
	plugintest.RequireExitCode(t, checkName("left"), exit.Usage, "PVC data-left-0")
	if err := checkName("other"); err != nil {
		t.Error(err)
	}
}

// TestNameOfMovedCluster verifies that only a complete move leads to commands that free the name, and that these keep the CAs.
func TestNameOfMovedCluster(t *testing.T) {
	const claim = `{"fence":"71756f72cc0fc44b","server":"https://b.example","namespace":"b","name":"new","revision":7`
	for _, test := range []struct {
		claim       string
		whenDeleted v1alpha1.RetentionPolicy
		want        string
		deletes     bool
	}{
		{claim + `,"open":true}`, v1alpha1.RetentionRetain, "demo --cascade=foreground && kubectl -n prod delete pvc -l etcd.quorate.dev/cluster=demo\n", true},
		{claim + `,"open":true}`, v1alpha1.RetentionDelete, `demo --type merge -p '{"spec":{"storage":{"whenDeleted":"Retain"}}}'`, false},
		{claim + `}`, v1alpha1.RetentionRetain, "Choose another name", false},
	} {
		c := &v1alpha1.EtcdCluster{
			Namespace: "prod", Name: "demo", Annotations: map[string]string{v1alpha1.AnnotationMovedTo: test.claim},
		}
		c.Spec.Hibernated, c.Spec.Storage.WhenDeleted = true, test.whenDeleted

		err := plugintest.NewSession(t, nil, c.DeepCopy()).CheckNameAvailable(t.Context(), c)
		plugintest.RequireExitCode(t, err, exit.Usage, test.want)
		if strings.Contains(err.Error(), "kubectl -n prod delete") != test.deletes {
			t.Errorf("%s with %s: got %v", test.claim, test.whenDeleted, err)
		}

		plugintest.RequireExitCode(t, etcdcluster.CheckActive(c), exit.Stalled, "EtcdCluster b/new at https://b.example", "kubectl quorate status demo")
	}
}
