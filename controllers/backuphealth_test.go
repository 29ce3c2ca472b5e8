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
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// healthy wants the cluster's condition, and that it stays as it is without a write.
func (s *schedules) healthy(status metav1.ConditionStatus, reason, words string) {
	s.t.Helper()
	c := s.settle(s.t, s.c)
	wantCondition(s.t, c.Status.Conditions, v1alpha1.ConditionBackupHealthy, status, reason, words)
	s.now = s.now.Add(5 * time.Minute) // an age in the message would show
	s.wantWrites(s.t, 0, "a cluster at rest", func() { s.reconcile(s.t, c) })
}

// The cluster says how its backups are, whoever made them, and its metrics too.
func TestBackupHealthy(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, nil)
	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Schedule = "0 */6 * * *" })
	verified := func() float64 { return gaugeOf(t, s.c, "quorate_cluster_last_verified_backup_timestamp_seconds") }
	well := func() float64 { return gaugeOf(t, s.c, "quorate_cluster_backup_healthy") }
	s.look()
	s.healthy(metav1.ConditionUnknown, string(reason.NoBackup), `EtcdBackupSchedule "often" makes one at`)
	if n := verified(); n != -1 {
		t.Errorf("the last verified backup is of %v", n)
	}

	first := s.run(true)
	at := s.now
	s.healthy(metav1.ConditionTrue, string(reason.BackupRecent), fmt.Sprintf("%q of %s", first, at.UTC().Format(time.RFC3339)))
	if verified() != float64(at.Unix()) || well() != 1 {
		t.Errorf("the metrics are %v and %v", verified(), well())
	}

	failed := s.run(false)
	s.healthy(metav1.ConditionFalse, string(reason.BackupFailed), fmt.Sprintf("EtcdBackup %q has failed: The store is full", failed))
	if verified() != float64(at.Unix()) || well() != 0 {
		t.Errorf("the metrics are %v and %v", verified(), well())
	}

	last := s.run(true)
	s.healthy(metav1.ConditionTrue, string(reason.BackupRecent), last)
	s.turn()
	s.turn()
	s.healthy(metav1.ConditionTrue, string(reason.BackupRecent), last)
	s.now = s.now.Add(time.Hour)
	s.healthy(metav1.ConditionFalse, string(reason.BackupOverdue), `EtcdBackupSchedule "often" has missed 2 runs`)
	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Suspend = true })
	s.healthy(metav1.ConditionTrue, string(reason.BackupRecent), "is suspended")

	// The backups of a former cluster of that name are none of this one's.
	for _, name := range s.there() {
		b := s.backupNow(name)
		b.Status.ClusterID = "f0"
		updateStatus(t, b)
	}
	s.healthy(metav1.ConditionUnknown, string(reason.NoBackup), "This cluster has no backups")
	forgetMetrics(client.ObjectKeyFromObject(s.c))
	if verified() != -1 || well() != -1 {
		t.Error("the metrics of a cluster that is gone stay")
	}
}

// The pods of finished Jobs keep a deleted PVC for a while. Somebody must be told before its data is gone.
func TestStoreClaimDeleted(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Template.Store = v1alpha1.BackupStore{URL: "volume://backups/etcd"}
	})
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: s.c.Namespace, Name: "backups"}, Spec: s.claim(0).Spec}
	claim.Spec.VolumeName, claim.Finalizers = "disk", []string{"kubernetes.io/pvc-protection"}
	create(t, claim)
	s.look()
	s.healthy(metav1.ConditionTrue, string(reason.BackupRecent), s.run(true))

	remove(t, claim)
	s.healthy(metav1.ConditionFalse, string(reason.BackupMissing), "is being deleted. To keep its data, run now: kubectl patch pv disk")
	claim = getAs[corev1.PersistentVolumeClaim](t, client.ObjectKeyFromObject(claim))
	claim.Finalizers = nil
	update(t, claim)
	s.healthy(metav1.ConditionFalse, string(reason.BackupMissing), "does not exist any more")
}

// gaugeOf reads a metric of an object; -1 when there is none.
func gaugeOf(t *testing.T, o client.Object, name string) float64 {
	t.Helper()
	families, err := metrics.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			of := map[string]string{}
			for _, label := range m.GetLabel() {
				of[label.GetName()] = label.GetValue()
			}
			if f.GetName() == name && of["namespace"] == o.GetNamespace() && of["name"] == o.GetName() {
				return m.GetGauge().GetValue()
			}
		}
	}
	return -1
}

// A cluster is looked at again when what becomes of its backups changes, and not when
// anything else does.
func TestBackupWakesItsCluster(t *testing.T) {
	t.Parallel()
	b := &v1alpha1.EtcdBackup{}
	b.Namespace, b.Name, b.Spec.ClusterName = "prod", "a", "demo"
	s := &v1alpha1.EtcdBackupSchedule{}
	s.Namespace, s.Name, s.Spec.ClusterName = "prod", "often", "demo"
	for _, o := range []client.Object{b, s} {
		if got := clusterOf(t.Context(), o); len(got) != 1 || got[0].Namespace != "prod" || got[0].Name != "demo" {
			t.Errorf("%T wakes %v", o, got)
		}
	}
	ended := b.DeepCopy()
	ended.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionTrue}}
	leaving := b.DeepCopy()
	leaving.DeletionTimestamp = &metav1.Time{Time: time.Now()}
	labelled := b.DeepCopy()
	labelled.Labels = map[string]string{"any": "label"}
	changed := s.DeepCopy()
	changed.Generation++
	later := s.DeepCopy()
	later.Status.NextScheduleTime = &metav1.Time{Time: time.Now()}
	busy := s.DeepCopy()
	busy.Status.Active = []string{"a"}
	for i, c := range []struct {
		was, is client.Object
		wakes   bool
	}{{b, ended, true}, {b, leaving, true}, {b, labelled, false}, {s, changed, true}, {s, later, true}, {s, busy, false}} {
		if got := outcomeChange().Update(event.UpdateEvent{ObjectOld: c.was, ObjectNew: c.is}); got != c.wakes {
			t.Errorf("change %d wakes: %v, want %v", i, got, c.wakes)
		}
	}
}
