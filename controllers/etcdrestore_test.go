package controllers

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	builders "github.com/quorate/quorate/internal/resource"
	"github.com/quorate/quorate/internal/snapshot"
)

// restoreSays lets an EtcdRestore be shown, reads it again, and checks its condition Complete.
func (f *formed) restoreSays(r *v1alpha1.EtcdRestore, reason, words string) {
	f.t.Helper()
	reconcileOnce(f.t, f.Restores(), r)
	get(f.t, client.ObjectKeyFromObject(r), r)
	c := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.ConditionComplete)
	if c == nil || c.Reason != reason || !strings.Contains(c.Message, words) {
		f.t.Errorf("EtcdRestore %s says %+v, not %s: %s", r.Name, c, reason, words)
	}
}

// An EtcdRestore says what it waits for, and in the end what has become of it.
func TestRestoreStatus(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	r := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Namespace: f.c.Namespace, Name: "back"}}
	r.Spec.ClusterName, r.Spec.Source = "nobody", v1alpha1.RestoreFromBackup
	r.Spec.Backup = &v1alpha1.RestoreSource{BackupName: "first"}
	other := r.DeepCopy()
	r.Spec.ClusterName, other.Name = "demo", "other"
	create(t, r)
	create(t, other)
	f.restoreSays(other, "ClusterNotFound", `no EtcdCluster "nobody"`)
	if meta.IsStatusConditionTrue(other.Status.Conditions, v1alpha1.ConditionStalled) {
		t.Error("an EtcdRestore that is applied a moment before its cluster counts as failed")
	}
	f.restoreSays(r, "BackupMissing", `no EtcdBackup "first"`)
	later := r.DeepCopy()
	later.ObjectMeta = metav1.ObjectMeta{Namespace: f.c.Namespace, Name: "later"}
	later.Spec.Backup.BackupName = "second"
	create(t, later)
	f.restoreSays(later, "WaitingForOtherRestore", `EtcdRestore "back" of this cluster is carried out first. It is blocked: There is no EtcdBackup "first"`)
	remove(t, later)

	c := fresh(t, f.c)
	now := metav1.NewTime(f.Observer.Now().Truncate(time.Second))
	c.Status.Restore = &v1alpha1.RestoreRecord{Name: "back", UID: string(r.UID), Source: v1alpha1.RestoreFromBackup, Epoch: 2, FormerEpoch: 1, FormerClusterID: "c0", LastRevision: 7, StartedAt: &now}
	// The volumes remember it a moment before the cluster does.
	c.Status.Restored = []string{builders.RestoreKey(r)}
	updateStatus(t, c)
	f.restoreSays(r, "StoppingForRestore", "")
	c = fresh(t, f.c)
	c.Status.Restore.CompletedAt = &now
	updateStatus(t, c)
	f.restoreSays(r, "Complete", "")
	if s := r.Status; !meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionComplete) || s.ClusterID != clusterID.String() || s.FormerClusterID != "c0" || !s.KeptUntil.Equal(new(metav1.NewTime(now.Add(168*time.Hour)))) {
		t.Errorf("the status is %+v", s)
	}
	if c := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.ConditionComplete); c == nil || strings.Contains(c.Message, "not checked") {
		t.Errorf("its EtcdBackup knows the data, and it says %+v", c)
	}

	anyones := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Namespace: f.c.Namespace, Name: "anyones"}}
	anyones.Spec.ClusterName, anyones.Spec.Source = "demo", v1alpha1.RestoreFromBackup
	anyones.Spec.Backup = &v1alpha1.RestoreSource{Store: &v1alpha1.BackupStore{URL: "volume://backups"}}
	create(t, anyones)
	c = fresh(t, f.c)
	c.Status.Restore.Name, c.Status.Restore.UID = anyones.Name, string(anyones.UID)
	updateStatus(t, c)
	f.restoreSays(anyones, "Complete", "origin of the backup was not checked")
}

// Neither a quota without room for the new volumes nor a database that they could not hold
// stops the cluster first: the one is told at once, the other once the backup was read through.
func TestRestoreNeedsRoom(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: f.c.Namespace, Name: "limits"}}
	quota.Spec.Hard = corev1.ResourceList{corev1.ResourcePersistentVolumeClaims: resource.MustParse("5")}
	create(t, quota)
	quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: corev1.ResourceList{corev1.ResourcePersistentVolumeClaims: resource.MustParse("3")}}
	updateStatus(t, quota)
	b := &v1alpha1.EtcdBackup{ObjectMeta: metav1.ObjectMeta{Namespace: f.c.Namespace, Name: "first"}}
	b.Spec.ClusterName, b.Spec.Store.URL = "demo", "volume://backups"
	create(t, b)
	b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionTrue, Reason: "Complete", LastTransitionTime: metav1.Now()}}
	updateStatus(t, b)
	r := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Namespace: f.c.Namespace, Name: "back"}}
	r.Spec.ClusterName, r.Spec.Source, r.Spec.Backup = "demo", v1alpha1.RestoreFromBackup, &v1alpha1.RestoreSource{BackupName: "first"}
	create(t, r)
	says := func(reason, message string) {
		t.Helper()
		if c := f.settle(t, f.c); c.Status.Restore != nil {
			t.Errorf("it begins: %+v", c.Status.Restore)
		}
		f.restoreSays(r, reason, message)
	}
	says("QuotaExceeded", "leaves 2 of persistentvolumeclaims, and 3 is needed")
	remove(t, quota)
	f.settle(t, f.c)
	told := made()
	told.Manifest.Name = builders.BackupName(b)
	told.Plain = &snapshot.Content{Size: f.c.Spec.Storage.Size.Value() - 100<<20, SHA256: "abc"}
	endJob(t, keyIn(f.c, builders.ProofJobName("back")), true, told)
	says("RestoreFailed", "does not fit on volumes")
}
