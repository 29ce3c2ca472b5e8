//go:build envtest

package controllers

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
)

// wantBackupHealth checks the cluster's BackupHealthy condition, and that a later reconcile writes nothing.
func (s *scheduleFixture) wantBackupHealth(status metav1.ConditionStatus, reason, substring string) {
	s.t.Helper()
	c := s.settle(s.t, s.cluster)
	wantCondition(s.t, c.Status.Conditions, v1alpha1.ConditionBackupHealthy, status, reason, substring)
	s.now = s.now.Add(5 * time.Minute) // A message that contains an age would now cause a write.
	s.wantWrites(s.t, 0, "a cluster in the steady state", func() { s.reconcile(s.t, c) })
}

// TestBackupHealthy verifies that a cluster's condition and metrics reflect the state of its backups.
func TestBackupHealthy(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, nil)
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Schedule = "0 */6 * * *" })
	lastVerifiedGauge := func() float64 {
		return s.readGauge(t, s.cluster, "quorate_cluster_last_verified_backup_timestamp_seconds")
	}
	healthyGauge := func() float64 { return s.readGauge(t, s.cluster, "quorate_cluster_backup_healthy") }
	s.settleSchedule()
	s.wantBackupHealth(metav1.ConditionUnknown, string(reason.NoBackup), `EtcdBackupSchedule "often" makes one by`)
	if n := lastVerifiedGauge(); n != -1 {
		t.Errorf("the timestamp of the last verified backup is %v, want no series", n)
	}

	first := s.runBackup(true)
	verifiedAt := s.now
	s.wantBackupHealth(metav1.ConditionTrue, string(reason.BackupRecent), fmt.Sprintf("%q of %s", first, verifiedAt.UTC().Format(time.RFC3339)))
	if lastVerifiedGauge() != float64(verifiedAt.Unix()) || healthyGauge() != 1 {
		t.Errorf("the metrics are %v and %v", lastVerifiedGauge(), healthyGauge())
	}

	failed := s.runBackup(false)
	s.wantBackupHealth(metav1.ConditionFalse, string(reason.BackupFailed), fmt.Sprintf("EtcdBackup %q has failed. The store is full", failed))
	if lastVerifiedGauge() != float64(verifiedAt.Unix()) || healthyGauge() != 0 {
		t.Errorf("the metrics are %v and %v", lastVerifiedGauge(), healthyGauge())
	}

	last := s.runBackup(true)
	s.wantBackupHealth(metav1.ConditionTrue, string(reason.BackupRecent), last)
	s.advanceToNextRun()
	s.advanceToNextRun()
	s.wantBackupHealth(metav1.ConditionTrue, string(reason.BackupRecent), last)
	s.now = s.now.Add(time.Hour)
	s.wantBackupHealth(metav1.ConditionFalse, string(reason.BackupOverdue), `EtcdBackupSchedule "often" has missed 2 runs`)
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Suspend = true })
	s.wantBackupHealth(metav1.ConditionTrue, string(reason.BackupRecent), "is suspended")

	// Backups of an earlier cluster with the same name do not count.
	for _, name := range s.listBackupNames() {
		b := s.getBackup(name)
		b.Status.ClusterID = "f0"
		updateStatus(t, b)
	}
	s.wantBackupHealth(metav1.ConditionUnknown, string(reason.NoBackup), "This cluster has no backups")
	s.forgetCluster(client.ObjectKeyFromObject(s.cluster))
	if lastVerifiedGauge() != -1 || healthyGauge() != -1 {
		t.Error("the metrics of the deleted cluster still exist")
	}
}

// TestStorePVCDeleted verifies that the user is warned while the store's PVC is terminating, before its data is lost.
// The pods of finished Jobs keep the PVC in that state for a while.
func TestStorePVCDeleted(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, nil)
	s.recreateStore("volume://backups/etcd")
	pvc := &corev1.PersistentVolumeClaim{Namespace: s.cluster.Namespace, Name: "backups", Spec: s.getPVC(0).Spec}
	pvc.Spec.VolumeName, pvc.Finalizers = s.cluster.Namespace, []string{"kubernetes.io/pvc-protection"}
	create(t, pvc)
	pv := &corev1.PersistentVolume{Name: pvc.Spec.VolumeName, Spec: corev1.PersistentVolumeSpec{
		Capacity: pvc.Spec.Resources.Requests, AccessModes: pvc.Spec.AccessModes, PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimDelete,
		PersistentVolumeSource: corev1.PersistentVolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/tmp/backups"}},
	}}
	create(t, pv)
	s.settleSchedule()
	s.wantBackupHealth(metav1.ConditionTrue, string(reason.BackupRecent), s.runBackup(true))

	remove(t, pvc)
	s.wantScheduleCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "StoreVolumeMissing", "is being deleted")
	s.wantBackupHealth(metav1.ConditionFalse, string(reason.BackupMissing), "is being deleted")
	retain := cure.Follow(t, advice.RetainStoreVolume).Reached(s.backupHealthMessage())
	runCommand(t, retain.Command())
	if get(t, client.ObjectKeyFromObject(pv), pv); pv.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain {
		t.Errorf("the volume has the policy %s", pv.Spec.PersistentVolumeReclaimPolicy)
	}
	pvc = getAs[corev1.PersistentVolumeClaim](t, client.ObjectKeyFromObject(pvc))
	pvc.Finalizers = nil
	update(t, pvc)
	s.wantBackupHealth(metav1.ConditionFalse, string(reason.BackupMissing), "does not exist any more")
	s.createBackupPVC()
	s.settleSchedule()
	retain.Cured(s.backupHealthReason())
}

// TestBackupEnqueuesItsCluster verifies that an update of a backup or schedule enqueues the cluster only if it affects
// backup health.
func TestBackupEnqueuesItsCluster(t *testing.T) {
	t.Parallel()
	b := &v1alpha1.EtcdBackup{}
	b.Namespace, b.Name, b.Spec.ClusterName = "prod", "a", "demo"
	s := &v1alpha1.EtcdBackupSchedule{}
	s.Namespace, s.Name, s.Spec.ClusterName = "prod", "often", "demo"
	for _, o := range []client.Object{b, s} {
		if got := mapToCluster(t.Context(), o); len(got) != 1 || got[0].Namespace != "prod" || got[0].Name != "demo" {
			t.Errorf("%T enqueues %v", o, got)
		}
	}
	completed := b.DeepCopy()
	completed.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionTrue}}
	terminating := b.DeepCopy()
	terminating.DeletionTimestamp = &metav1.Time{Time: time.Now()}
	labelled := b.DeepCopy()
	labelled.Labels = map[string]string{"any": "label"}
	withNewSpec := s.DeepCopy()
	withNewSpec.Generation++
	rescheduled := s.DeepCopy()
	rescheduled.Status.NextScheduleTime = &metav1.Time{Time: time.Now()}
	withActiveBackup := s.DeepCopy()
	withActiveBackup.Status.Active = []string{"a"}
	for i, c := range []struct {
		old, updated client.Object
		wantEnqueue  bool
	}{{b, completed, true}, {b, terminating, true}, {b, labelled, false}, {s, withNewSpec, true}, {s, rescheduled, true}, {s, withActiveBackup, false}} {
		if got := backupHealthChanged().Update(event.UpdateEvent{ObjectOld: c.old, ObjectNew: c.updated}); got != c.wantEnqueue {
			t.Errorf("change %d enqueues: %v, want %v", i, got, c.wantEnqueue)
		}
	}
}
