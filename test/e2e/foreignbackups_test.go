//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestForeignBackups verifies that clusters and schedules with equal names can share a store. Retention does not
// delete the backups of another namespace, or of another Kubernetes cluster with the same manifests, which differ only
// by UID. A cluster that is re-created without its volumes is a different cluster: a restore by location lists both
// timelines and requires a choice.
func TestForeignBackups(t *testing.T) {
	tier.Declare(t, 29*tier.Seconds, tier.S3Server)
	t.Parallel()
	ns, otherNS := newNamespace(t), newNamespace(t)
	st := ns.startStore("store")
	otherNS.create(ns.copySecret(st.secretName()), st.newBackupStore(st.name))
	c, foreign := ns.createCluster("demo", 1), otherNS.createCluster("demo", 1)
	c.waitForReady()
	foreign.waitForReady()
	w := c.startWriter("")
	keys, lastRevision := foreign.writeKeys("before", 20), foreign.revision()
	names := recentRunNames("yearly", 2)
	orphanedBackup := c.createPastRun("yearly", names[0], st.name)
	foreignBackup := foreign.createPastRun("yearly", names[0], st.name)
	keptPrefixes := []string{orphanedBackup.objectPrefix(), foreignBackup.objectPrefix()}
	// The data remains without an EtcdBackup, like that of another Kubernetes cluster.
	kubectl(t, "-n", ns.name, "delete", "etcdbackup", orphanedBackup.name, "--timeout=10s")

	c.createPastRun("yearly", names[0], st.name)
	newestBackup := c.createPastRun("yearly", names[1], st.name)
	c.createSchedule("yearly", "0 0 1 1 *", st.name, func(o *v1alpha1.EtcdBackupSchedule) { o.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	ns.deleteExpired("yearly", names[0])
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
	foreign.createBackup("again", st.name).waitFor(v1alpha1.ConditionComplete)
	source := v1alpha1.BackupSelector{StoreName: st.name, ClusterName: "demo"}
	restored := otherNS.createCluster("restored", 1, withBootstrapFrom(source))
	empty := foreign.object().Status.ClusterID
	restored.waitForStalled(string(reason.RestoreFailed), "2 timelines compete", former, empty)
	source.Exclude = []string{empty}
	restored.update(withBootstrapFrom(source))
	restored.waitForReady()
	restored.assertRestored(keys, lastRevision)
}
