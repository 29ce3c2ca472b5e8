//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// TestForeignBackups verifies that clusters and schedules with equal names can share a store. Retention does not
// delete the backups of another namespace, or of another Kubernetes cluster with the same manifests, which differ only
// by UID. A cluster that is re-created without its volumes is a different cluster: a restore by location lists both
// timelines and requires a choice.
func TestForeignBackups(t *testing.T) {
	t.Parallel()
	ns, otherNS := newNamespace(t), newNamespace(t)
	st := ns.startStore("store")
	credentials := &corev1.Secret{}
	ns.read(st.secretName(), credentials)
	otherNS.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: credentials.Name}, Data: credentials.Data})
	backupStore := st.backupStore()
	c, foreign := ns.createCluster("demo", 1), otherNS.createCluster("demo", 1)
	c.waitForReady()
	foreign.waitForReady()
	w := c.startWriter("")
	keys, lastRevision := foreign.writeKeys("before", 20), foreign.revision()
	asScheduled := func(b *v1alpha1.EtcdBackup) { // set the fields that the schedule would set
		b.Labels, b.Spec.DeletionPolicy = map[string]string{v1alpha1.LabelSchedule: "yearly"}, v1alpha1.DeletionDelete
	}
	names := recentRunNames("yearly", 2)
	orphanedBackup := c.createBackup(names[0], backupStore, asScheduled)
	foreignBackup := foreign.createBackup(names[0], backupStore, asScheduled)
	orphanedBackup.waitForComplete()
	foreignBackup.waitForComplete()
	keptPrefixes := []string{orphanedBackup.objectPrefix(), foreignBackup.objectPrefix()}
	// The data remains without an EtcdBackup, like that of another Kubernetes cluster.
	kubectl(t, "-n", ns.name, "delete", "etcdbackup", orphanedBackup.name, "--timeout=10s")

	c.createBackup(names[0], backupStore, asScheduled).waitForComplete()
	newestBackup := c.createBackup(names[1], backupStore, asScheduled)
	newestBackup.waitForComplete()
	c.createSchedule("yearly", "0 0 1 1 *", backupStore, func(o *v1alpha1.EtcdBackupSchedule) { o.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	var want []string
	for _, name := range append(keptPrefixes, newestBackup.objectPrefix()) {
		want = append(want, name+".db.zst", name+".json")
	}
	slices.Sort(want)
	eventually(t, longTimeout, "the older backup is deleted, and no other", func(context.Context) error {
		if got := st.listKeys("etcd/"); !slices.Equal(got, want) {
			return fmt.Errorf("the store has %v, want %v", got, want)
		}
		return nil
	})

	w.verify(c.client())

	former := foreign.object().Status.ClusterID
	foreign.delete()
	kubectl(t, "-n", otherNS.name, "delete", "pvc", "-l", v1alpha1.LabelCluster+"=demo") // On its old volumes, it would keep its timeline.
	foreign = otherNS.createReadyCluster("demo", 1)
	foreign.createBackup("again", backupStore).waitFor(v1alpha1.ConditionComplete)
	source := v1alpha1.RestoreSource{Store: &backupStore, ClusterName: "demo"}
	restored := otherNS.createCluster("restored", 1, withBootstrapFrom(source))
	empty := foreign.object().Status.ClusterID
	restored.waitForStalled(string(reason.RestoreFailed), "2 timelines compete", former, empty)
	source.Exclude = []string{empty}
	restored.update(withBootstrapFrom(source))
	restored.waitForReady()
	restored.assertRestored(keys, lastRevision)
}
