//go:build envtest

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
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/plan/action"
	builders "github.com/quorate/quorate/internal/operator/resource"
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
	f.restoreSays(later, "WaitingForOtherRestore", `EtcdRestore "back" of this cluster is carried out first. It is blocked. To go ahead of it, delete that EtcdRestore. Its own message is: There is no EtcdBackup "first"`)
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
	says("QuotaExceeded", "allows persistentvolumeclaims=5, but must allow 6")
	remove(t, quota)
	f.settle(t, f.c)
	told := made()
	told.Manifest.Name = builders.BackupName(b)
	told.Plain = &backupformat.Content{Size: f.c.Spec.Storage.Size.Value() - 100<<20, SHA256: "abc"}
	endJob(t, keyIn(f.c, builders.VerificationJobName("back")), true, told)
	says("RestoreFailed", "does not fit on volumes")
}

// No step of a restore is taken that live objects do not bear out, whoever decided it.
func TestRestoreActsLookAgain(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	for reason, action := range map[string]action.Action{
		`EtcdRestore "back" is not asked for`: action.BeginRestore{Name: "back", UID: "u1", Epoch: 2},
		"no restore supersedes":               action.SupersedeVolumes{Claims: []string{"data-demo-0"}, Epoch: 2, By: "u1"},
		"no restore raises the epoch":         action.SwitchEpoch{From: 1, To: 2},
		"at epoch 1 is recorded":              action.RecordEpoch{Epoch: 2},
		"no restore to roll back":             action.RollBackRestore{To: 1},
		`EtcdRestore "back" is not under way`: action.CompleteRestore{Name: "back"},
		"is the cluster's own":                action.DeleteOldVolumes{Claims: []string{"data-demo-0"}},
		"still shows":                         action.ScaleStatefulSet{From: 3, To: 0},
		"nobody knows where the backup is":    action.VerifyBackup{Restore: "back"},
	} {
		f.refuses(action, reason)
	}

	dry := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Namespace: f.c.Namespace, Name: "dry"}}
	dry.Spec = v1alpha1.EtcdRestoreSpec{ClusterName: "demo", Source: v1alpha1.RestoreFromSurvivor, DryRun: true}
	create(t, dry)
	f.refuses(action.BeginRestore{Name: "dry", UID: string(dry.UID), Epoch: 2}, "not asked for")

	// While members run the epoch stays, and what is kept is not deleted before its time.
	now := metav1.NewTime(f.Observer.Now().Truncate(time.Second))
	c := fresh(t, f.c)
	c.Status.Restore = &v1alpha1.RestoreRecord{Name: "back", UID: "u1", Source: v1alpha1.RestoreFromBackup, Epoch: 2, FormerEpoch: 1, FormerClusterID: c.Status.ClusterID, StartedAt: &now}
	updateStatus(t, c)
	f.refuses(action.SwitchEpoch{From: 1, To: 2}, "is still there")
	former := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "data-7-demo-0", Labels: f.claim(0).Labels, Annotations: map[string]string{
		v1alpha1.AnnotationFormed: "c7", v1alpha1.AnnotationKeptUntil: now.Add(time.Hour).UTC().Format(time.RFC3339),
	}}, Spec: *f.claim(0).Spec.DeepCopy()}
	create(t, former)
	f.refuses(action.DeleteOldVolumes{Claims: []string{former.Name}}, "is kept until")
	former.Annotations = nil // which proves nothing
	update(t, former)
	f.refuses(action.DeleteOldVolumes{Claims: []string{former.Name}}, "is kept until")
	// A time that somebody gave to a claim in use does not end the volume after the restore.
	f.annotateClaim(0, v1alpha1.AnnotationKeptUntil, now.UTC().Format(time.RFC3339))
	f.succeeds(action.SupersedeVolumes{Claims: []string{"data-demo-0"}, Epoch: 2, By: "u1"})
	if until := f.claim(0).Annotations[v1alpha1.AnnotationKeptUntil]; until != "" {
		t.Errorf("the claim is kept until %s, before the restore has ended", until)
	}
	if a, b := f.claim(0).Annotations, f.claim(1).Annotations; a[v1alpha1.AnnotationSuperseded] != "2" || b[v1alpha1.AnnotationSuperseded] != "" {
		t.Errorf("the claims have %v and %v", a, b)
	}
	// Taken back, nothing is left of it, nor of an earlier EtcdRestore whose record was lost and that this one went on with.
	f.annotateClaim(1, v1alpha1.AnnotationSuperseded, "2")
	f.annotateClaim(1, v1alpha1.AnnotationSupersededBy, "u0")
	f.succeeds(action.RollBackRestore{To: 1})
	if c := fresh(t, f.c); c.Status.Restore != nil || c.Status.ClusterID != clusterID.String() || f.claim(0).Annotations[v1alpha1.AnnotationSupersededBy] != "" {
		t.Errorf("after it was taken back: %+v, %v", c.Status, f.claim(0).Annotations)
	}
	if left := f.claim(1).Annotations[v1alpha1.AnnotationSuperseded]; left != "" {
		t.Errorf("after it was taken back a claim is still superseded by epoch %s", left)
	}
}
