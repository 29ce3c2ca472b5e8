//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
)

// TestUninstallWithBackups: somebody deletes the CRDs under a running operator, as Helm and Argo CD do, and then without one. Volumes and backups
// stay: once the CRDs are there again, the same manifest finds the cluster's data, and the backup can be restored by its place.
//
// It is not parallel: no other test has a cluster meanwhile.
func TestUninstallWithBackups(t *testing.T) {
	s := newSpace(t)
	s.create(volumeStore())
	c := s.readyEtcd("demo", 1)
	before, keys, at := c.waitReady(), c.write("before", 20), c.revision()
	c.volumesMarked(before)

	reinstall := func() { install(t, "--force-conflicts", "-k", world.path("config/default")) }
	t.Cleanup(reinstall)
	for _, deleted := range [][]string{{"config/crd"}, {"config/uninstall", "config/crd"}} {
		w, b := c.writer(""), c.scheduledBackup()
		kept := stored{s.volumeFolder("backups"), b.stored()}
		defer kept.read(t)
		for _, folder := range deleted {
			kubectl(t, "delete", "-k", world.path(folder), "--timeout=1m")
		}
		s.gone(&appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Name: "demo"}})
		reinstall()

		after := s.readyEtcd("demo", 1).waitReady()
		if after.Status.ClusterID != before.Status.ClusterID {
			promise.Broken(t, "the cluster is %s, it was %s", after.Status.ClusterID, before.Status.ClusterID)
		}
		keys.verify()
		w.verify(c.client())
		s.gone(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: w.pod}})
	}
	store := intoVolume
	other := s.readyEtcd("other", 1, beginningWith(v1alpha1.RestoreSource{Store: &store, ClusterName: "demo", ClusterUID: string(before.UID)}))
	other.beganWith(keys, at)
}

// scheduledBackup has a schedule make a backup at once, whose data retention may delete.
func (c *cluster) scheduledBackup() *backup {
	c.t.Helper()
	c.schedule("yearly", "0 0 1 1 *", intoVolume, func(o *v1alpha1.EtcdBackupSchedule) {
		o.Spec.Immediate, o.Spec.Template.DeletionPolicy, o.Spec.Retention = true, v1alpha1.DeletionDelete, &v1alpha1.BackupRetention{KeepLast: 1}
	})
	b := &backup{space: c.space}
	eventually(c.t, medium, "the schedule makes a backup", func(context.Context) error {
		names := c.backupsOf("yearly")
		if len(names) != 1 {
			return fmt.Errorf("there are %v", names)
		}
		b.name = names[0]
		return nil
	})
	b.complete()
	return b
}
