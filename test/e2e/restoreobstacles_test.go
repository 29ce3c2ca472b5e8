//go:build e2e

package e2e

import (
	"maps"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/tier"
)

// TestRestoreOntoOldVolumes verifies that neither the plugin nor the status reports a successful restore into a new
// cluster when the PVCs of a deleted cluster with that name still exist.
func TestRestoreOntoOldVolumes(t *testing.T) {
	tier.Declare(t, 29*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	source := ns.createReadyCluster("source", 1)
	ns.createReadyCluster("copy", 1, withWhenDeleted("Retain")).writeKeys("old", 10)
	sourceKeys := source.writeKeys("wanted", 10)
	source.createBackup("first", pvcStore).waitForComplete()
	kubectl(t, "-n", ns.name, "delete", "etcd", "copy", "--cascade=foreground")

	out, err := ns.pluginCommand(longContext(t), "restore", "source", "--backup", "first", "--into", "copy", "--dry-run").CombinedOutput()
	if err == nil {
		t.Errorf("restore --into would go ahead: %s", out)
	}
	assertContains(t, string(out), "PVCs of an earlier EtcdCluster copy", "-n "+ns.name+" pvc")

	c := ns.createCluster("copy", 1, withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "first"}))
	restore := cure.Follow(t, advice.RestoreNamedState).Reached(c.waitForDataQuestion())
	c.runPrinted(restore.Command())
	c.waitForReady()
	sourceKeys.verifyWith(c.client())
	(&keySet{c, "old", nil}).verify()
	restore.Cured(reason.Steady)
}

// TestRestoreWithForeignCertificates verifies that a certificate from another CA is reissued before a restore. If the
// CA bundle was replaced too, the restore waits and stops no member. A request to delete its backup is deferred until
// the restore completes.
func TestRestoreWithForeignCertificates(t *testing.T) {
	tier.Declare(t, 91*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	c := ns.createReadyCluster("demo", 3)
	keys := c.writeKeys("before", 10)
	b := c.createBackup("first", pvcStore)
	b.waitForComplete()
	peer := ns.newUserPKI(c).issueSecrets(time.Now())["my-peer"]
	foreignCert := map[string][]byte{"peer.crt": peer["tls.crt"], "peer.key": peer["tls.key"]}
	restoreWith := func(name string, content map[string][]byte) *restore {
		updateObject(ns, "demo-member-tls", &corev1.Secret{}, func(secret *corev1.Secret) { maps.Copy(secret.Data, content) })
		return c.createRestore("first", name) // before the operator has read the Secret again
	}
	restoreWith("repaired", foreignCert).waitForComplete()
	c.waitForReady()

	pods := c.pods()
	r := restoreWith("back", withKey(foreignCert, "peer-ca.crt", peer["ca.crt"]))
	r.waitForReason(reason.CertificateAuthorityLost, "delete Secret demo-member-tls")
	stalled := c.waitForStalled(string(reason.CertificateAuthorityLost))
	reissue := cure.Follow(t, advice.ReissueSecrets).Reached(readMessage(stalled, v1alpha1.ConditionStalled))
	out, _ := ns.pluginCommand(longContext(t), "restart", "demo").CombinedOutput()
	assertContains(t, string(out), string(reason.CertificateAuthorityLost), "The request stays")
	kubectl(t, "-n", ns.name, "annotate", "etcdbackup", "first", v1alpha1.AnnotationDeleteData+"=true")
	b.waitForMessage(`EtcdRestore "back" may need it`)
	if !maps.EqualFunc(pods, c.pods(), func(a, b corev1.Pod) bool { return a.UID == b.UID }) {
		t.Error("a member was restarted")
	}

	ns.runPrinted(reissue.Command())
	r.waitForComplete()
	reissue.Cured(readyCondition(c.waitForReady()).Reason)
	keys.verifyWith(c.client())
	ns.waitForDeletion(&v1alpha1.EtcdBackup{Namespace: ns.name, Name: "first"})
}
