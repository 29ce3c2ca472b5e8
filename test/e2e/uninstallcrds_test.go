//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestUninstallWithBackups verifies that volumes and backups survive the deletion of the CRDs, first with a running
// operator, as with Helm and Argo CD, and then without one. After a reinstall, the same manifest finds the cluster's
// data, and the backup can be restored by location.
//
// It is not parallel, because deleting the CRDs deletes the clusters of all tests.
func TestUninstallWithBackups(t *testing.T) {
	tier.Declare(t, 53*tier.Seconds)
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	c := ns.createReadyCluster("demo", 1)
	before, keys, revision := c.waitForReady(), c.writeKeys("before", 20), c.revision()
	c.waitForPVCsMarked(before)

	reinstall := func() { installQuorate(t, "--force-conflicts", "-k", testEnv.repoPath("config/default")) }
	t.Cleanup(reinstall)
	for _, kustomizations := range [][]string{{"config/crd"}, {"config/uninstall", "config/crd"}} {
		w, b := c.startWriter(""), c.createScheduledBackup()
		files := backupFiles{ns.pvcDir("backups"), b.objectPrefix()}
		defer files.read(t)
		for _, dir := range kustomizations {
			kubectl(t, "delete", "-k", testEnv.repoPath(dir), "--timeout=1m")
		}
		ns.waitForDeletion(&appsv1.StatefulSet{Name: "demo"})
		reinstall()
		ns.create(newPVCStore())

		after := ns.createReadyCluster("demo", 1).waitForReady()
		if after.Status.ClusterID != before.Status.ClusterID {
			promise.Broken(t, "the cluster is %s, it was %s", after.Status.ClusterID, before.Status.ClusterID)
		}
		keys.verify()
		w.verify(c.client())
		ns.waitForDeletion(&corev1.Pod{Name: w.pod})
	}
	other := ns.createReadyCluster("other", 1, withBootstrapFrom(v1alpha1.BackupSelector{StoreName: pvcStore, ClusterName: "demo"}))
	other.assertRestored(keys, revision)
}

// createScheduledBackup creates a schedule with an immediate backup whose data retention may delete, and waits for
// that backup.
func (c *cluster) createScheduledBackup() *backup {
	c.t.Helper()
	c.createSchedule("yearly", "0 0 1 1 *", pvcStore, func(o *v1alpha1.EtcdBackupSchedule) {
		o.Spec.Immediate, o.Spec.Template.WhenExpired, o.Spec.Retention = true, v1alpha1.ExpiryDelete, &v1alpha1.BackupRetention{KeepLast: 1}
	})
	b := &backup{namespace: c.namespace}
	eventually(c.t, mediumTimeout, "the schedule creates a backup", func(context.Context) error {
		names := c.listBackups("yearly")
		if len(names) != 1 {
			return fmt.Errorf("there are %v", names)
		}
		b.name = names[0]
		return nil
	})
	b.waitForComplete()
	return b
}
