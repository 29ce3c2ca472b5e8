//go:build e2e

package e2e

import (
	"maps"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
)

// TestRestoreOntoOldVolumes: the PVCs of a deleted cluster are still there. Nobody is told that a backup was restored onto them.
func TestRestoreOntoOldVolumes(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(volumeStore())
	source, old := s.readyEtcd("source", 1), s.readyEtcd("copy", 1, whenDeleted("Retain"))
	wanted, kept := source.write("wanted", 10), old.write("old", 10)
	source.backup("first", intoVolume).complete()
	kubectl(t, "-n", s.name, "delete", "etcd", "copy", "--cascade=foreground")

	out, err := s.plugin(patiently(t), "restore", "source", "--backup", "first", "--into", "copy", "--dry-run").CombinedOutput()
	if err == nil {
		t.Errorf("restore --into would go ahead: %s", out)
	}
	prints(t, string(out), "PVCs of an earlier EtcdCluster copy", "-n "+s.name+" pvc")

	c := s.etcd("copy", 1, beginningWith(v1alpha1.RestoreSource{BackupName: "first"}))
	c.waitCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, string(plan.ReasonRestoreSkipped), "apply an EtcdRestore")
	kept.verifyWith(c.client())
	c.restoreFrom("first", "back").complete()
	c.waitReady()
	wanted.verifyWith(c.client())
}

// TestRestoreWithForeignCertificates: a foreign certificate is issued again before a restore. With a foreign
// bundle too, the restore stops no member. While it waits, somebody asks to delete its backup.
func TestRestoreWithForeignCertificates(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(volumeStore())
	c := s.readyEtcd("demo", 3)
	keys := c.write("before", 10)
	b := c.backup("first", intoVolume)
	b.complete()
	peer := s.theirs(c).issue(time.Now())["my-peer"]
	foreign := map[string][]byte{"peer.crt": peer["tls.crt"], "peer.key": peer["tls.key"]}
	restoreWith := func(name string, content map[string][]byte) *restore {
		modify(s, "demo-member-tls", &corev1.Secret{}, func(secret *corev1.Secret) { maps.Copy(secret.Data, content) })
		return c.restoreFrom("first", name) // before the operator has read the Secret again
	}
	restoreWith("repaired", foreign).complete()
	c.waitReady()

	pods := c.pods()
	r := restoreWith("back", with(foreign, "peer-ca.crt", peer["ca.crt"]))
	r.says(plan.ReasonAuthorityLost, `If Secret "demo-peer-ca" is unchanged, delete Secret "demo-member-tls"`)
	c.waitStalled(v1alpha1.ReasonCertificateAuthorityLost)
	out, _ := s.plugin(patiently(t), "restart", "demo").CombinedOutput()
	prints(t, string(out), "the certificates are not valid")
	kubectl(t, "-n", s.name, "annotate", "etcdbackup", "first", v1alpha1.AnnotationDeleteData+"=true")
	b.says(`EtcdRestore "back" may need it`)
	if !maps.EqualFunc(pods, c.pods(), func(a, b corev1.Pod) bool { return a.UID == b.UID }) {
		t.Error("a member was restarted")
	}

	kubectl(t, "-n", s.name, "delete", "secret", "demo-member-tls")
	r.complete()
	c.waitReady()
	keys.verifyWith(c.client())
	s.gone(&v1alpha1.EtcdBackup{ObjectMeta: metav1.ObjectMeta{Namespace: s.name, Name: "first"}})
}
