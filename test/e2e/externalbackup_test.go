//go:build e2e

package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/test/tier"
)

// TestExternalBackup backs up an etcd by its endpoint and a Secret alone. The backups pass a drill, work with the
// plugin, and begin an EtcdCluster.
func TestExternalBackup(t *testing.T) {
	tier.Declare(t, 67*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 1)
	keys, revision := c.writeKeys("before", 20), c.revision()
	endpoint, certs, source := "https://demo-client."+ns.name+".svc:2379", &corev1.Secret{}, &v1alpha1.EtcdCluster{}
	ns.read("demo-client-tls", certs)
	ns.read("demo", source)
	version, err := etcd.ParseVersion(source.Spec.Version)
	must(t, err)
	certs.Data["endpoints"], certs.Data["stores"] = []byte(endpoint), []byte(pvcStore)
	ns.create(newBackupPVC(), newPVCStore(), &corev1.Secret{Name: "kube", Data: certs.Data})
	c.createSchedule("rare", "0 0 29 2 *", pvcStore, func(o *v1alpha1.EtcdBackupSchedule) {
		o.Spec.ClusterName, o.Spec.External = "", &v1alpha1.ExternalEtcd{Endpoints: []string{endpoint}, SecretName: "kube", VerifyWith: version.Line()}
		o.Spec.Immediate, o.Spec.Template.Verification = true, v1alpha1.VerificationRestore
		o.Spec.Drill = &v1alpha1.BackupDrill{Storage: v1alpha1.DrillStorage{Size: &source.Spec.Storage.Size, StorageClassName: source.Spec.Storage.StorageClassName}}
	})
	(&backup{ns, ns.waitForFirstBackup("rare")}).waitForComplete()
	ns.waitForDrill("rare", v1alpha1.DrillEqual, metav1.ConditionTrue)

	c.runPlugin("backup", "external.kube", "--name", "manual")
	assertContains(t, c.runPlugin("backups", "external.kube"), "manual", "rare-")
	c.runPlugin("download", "manual", "--to", t.TempDir()+"/snapshot.db")
	ns.createReadyCluster("copy", 1, withBootstrapFrom(v1alpha1.BackupSelector{StoreName: pvcStore, ClusterName: "external.kube"})).assertRestored(keys, revision)
}
