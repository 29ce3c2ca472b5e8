//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestDisasterTwice verifies that the same manifests and two Secrets start an empty cluster on the first day, and bring
// back the newest encrypted and signed backup each time that the namespace is lost. The second time, the store is down
// at first.
func TestDisasterTwice(t *testing.T) {
	t.Parallel()
	outside, ns := newNamespace(t), newNamespace(t)
	st, publicKey := outside.startStore("store"), outside.createSigningKey("signing")
	credentials, signing := &corev1.Secret{}, &corev1.Secret{}
	outside.read(st.secretName(), credentials)
	outside.read("signing", signing)
	identity, err := age.GenerateX25519Identity()
	must(t, err)
	keys := newAgeSecret("keys", identity.Recipient().String(), identity.String())
	keys.Data["private-key"] = signing.Data["private-key"]

	template := v1alpha1.BackupTemplate{
		Store: st.backupStore(), Encryption: &v1alpha1.BackupEncryption{SecretName: "keys"}, Signing: &v1alpha1.BackupSigning{SecretName: "keys"},
	}
	etcdCluster := newEtcdCluster("demo", 3, withBootstrapFrom(v1alpha1.RestoreSource{
		Store: &template.Store, Encryption: template.Encryption, PublicKey: publicKey,
	}))
	etcdCluster.Spec.Bootstrap.IfNoBackup = v1alpha1.NoBackupStartEmpty
	schedule := &v1alpha1.EtcdBackupSchedule{ObjectMeta: metav1.ObjectMeta{Name: "yearly"}}
	schedule.Spec.ClusterName, schedule.Spec.Schedule, schedule.Spec.Immediate, schedule.Spec.Template.BackupTemplate = "demo", "0 0 1 1 *", true, template
	manifests := []client.Object{&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: credentials.Name}, Data: credentials.Data}, keys, schedule, etcdCluster}
	apply := func() {
		for _, o := range manifests {
			ns.create(o.DeepCopyObject().(client.Object))
		}
	}
	c := &cluster{ns, "demo"}
	awaitScheduledBackup := func() {
		kubectl(t, "-n", ns.name, "wait", "etcd/demo", "--for=condition=BackupHealthy", "--timeout=2m")
	}

	apply()
	c.waitForReady()
	c.waitForEvent("BeginBootstrap", "The store has no backup")
	for disaster, storeDown := range []bool{false, true} {
		awaitScheduledBackup()
		saved := c.writeKeys(fmt.Sprint("saved-", disaster), 10)
		c.createBackup("newest", template.Store, func(b *v1alpha1.EtcdBackup) { b.Spec.BackupTemplate = template }).waitForComplete()
		c.writeKeys("lost", 5)
		revision := c.revision()

		deleteNamespace(t, ns.name)
		if storeDown {
			st.reconfigure(withStoreDown(true))
		}
		eventually(t, longTimeout, "the namespace is created again", func(ctx context.Context) error { return createNamespace(ctx, ns.name) })
		apply()
		if storeDown {
			c.waitForMessage("An attempt failed")
			c.assertNotBootstrapped()
			st.reconfigure(withStoreDown(false))
		}
		c.waitForReady()
		c.assertRestored(saved, revision)
		(&keySet{c, "lost", nil}).verify()
	}
	awaitScheduledBackup()
}
