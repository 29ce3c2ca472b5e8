//go:build envtest

package controllers

import (
	"slices"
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
	"github.com/quorate/quorate/test/tier"
)

// wantRestoreCondition reconciles an EtcdRestore, reloads it into r, and checks its Complete condition.
func (f *clusterFixture) wantRestoreCondition(r *v1alpha1.EtcdRestore, reason, substring string) {
	f.t.Helper()
	reconcileOnce(f.t, f.NewRestoreReconciler(), r)
	get(f.t, client.ObjectKeyFromObject(r), r)
	c := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.ConditionComplete)
	if c == nil || c.Reason != reason || !strings.Contains(c.Message, substring) {
		f.t.Errorf("EtcdRestore %s has the condition %+v, want %s: %s", r.Name, c, reason, substring)
	}
}

// TestRestoreStatus verifies that an EtcdRestore reports why it is waiting, and finally its result.
func TestRestoreStatus(t *testing.T) {
	tier.Declare(t, 6*tier.Seconds, tier.MainPath)
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	r := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: "back"}
	r.Spec.ClusterName, r.Spec.Source = "nobody", v1alpha1.RestoreSourceBackup
	r.Spec.Backup = &v1alpha1.BackupSelector{BackupName: "first"}
	r.Spec.ReplacesClusterID = clusterID.String()
	withoutCluster := r.DeepCopy()
	r.Spec.ClusterName, withoutCluster.Name = "demo", "other"
	create(t, r)
	create(t, withoutCluster)
	f.wantRestoreCondition(withoutCluster, "ClusterNotFound", `no EtcdCluster "nobody"`)
	if meta.IsStatusConditionTrue(withoutCluster.Status.Conditions, v1alpha1.ConditionStalled) {
		t.Error("an EtcdRestore that is applied a moment before its cluster counts as failed")
	}
	f.wantRestoreCondition(r, "BackupMissing", `no EtcdBackup "first"`)
	queued := r.DeepCopy()
	queued.ObjectMeta = metav1.ObjectMeta{Namespace: f.cluster.Namespace, Name: "later"}
	queued.Spec.Backup.BackupName = "second"
	create(t, queued)
	f.wantRestoreCondition(queued, "WaitingForOtherRestore", `EtcdRestore "back" of this cluster is carried out first. It is blocked. `+
		`There is no EtcdBackup "first"`)
	f.wantRestoreCondition(queued, "WaitingForOtherRestore", "delete etcdrestore.etcd.quorate.dev back`")
	remove(t, queued)

	c := getCluster(t, f.cluster)
	now := metav1.NewTime(f.Observer.Now().Truncate(time.Second))
	c.Status.Record.Restore = &v1alpha1.RestoreRecord{
		Name: "back", UID: string(r.UID), Source: v1alpha1.RestoreSourceBackup, Epoch: 2, FormerEpoch: 1, FormerClusterID: "c0", LastRevision: 7, StartTime: &now,
	}
	updateStatus(t, c)
	f.wantRestoreCondition(r, "StoppingForRestore", "")
	if p := r.Status.Progress; p == nil || p.Step != v1alpha1.RestoreStepStopping {
		t.Errorf("the progress is %+v", p)
	}
	f.settle(t, f.cluster)
	f.advanceClock(6 * time.Minute) // No controller stops the pods.
	f.settle(t, f.cluster)
	f.wantRestoreCondition(r, "NoProgress", "waits for the pods")
	wantCondition(t, r.Status.Conditions, v1alpha1.ConditionStalled, metav1.ConditionTrue, "NoProgress")
	c = getCluster(t, f.cluster)
	c.Status.Record.Restore.CompletionTime = &now
	updateStatus(t, c)
	f.wantRestoreCondition(r, "Complete", "")
	if s := r.Status; !meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionComplete) || s.ClusterID != clusterID.String() ||
		s.FormerClusterID != "c0" || !s.KeptUntil.Equal(new(metav1.NewTime(now.Add(168*time.Hour)))) {
		t.Errorf("the status is %+v", s)
	}
	if c := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.ConditionComplete); c == nil || strings.Contains(c.Message, "not checked") {
		t.Errorf("the EtcdBackup identifies the data, but the condition is %+v", c)
	}

	fromStore := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: "from-store"}
	fromStore.Spec.ClusterName, fromStore.Spec.Source = "demo", v1alpha1.RestoreSourceBackup
	fromStore.Spec.Backup = &v1alpha1.BackupSelector{}
	create(t, fromStore)
	c = getCluster(t, f.cluster)
	c.Status.Record.Restore.Name, c.Status.Record.Restore.UID, c.Status.Record.Restore.OriginUnchecked = fromStore.Name, string(fromStore.UID), true
	updateStatus(t, c)
	f.wantRestoreCondition(fromStore, "Complete", "origin of the backup was not checked")
}

// TestRestoreChecksCapacity verifies that the cluster is not stopped if the new PVCs exceed a ResourceQuota, or if the
// database does not fit on them. The quota is reported at once, and the size after the backup has been verified.
func TestRestoreChecksCapacity(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	quota := &corev1.ResourceQuota{Namespace: f.cluster.Namespace, Name: "limits"}
	quota.Spec.Hard = corev1.ResourceList{corev1.ResourcePersistentVolumeClaims: resource.MustParse("5")}
	create(t, quota)
	quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: corev1.ResourceList{corev1.ResourcePersistentVolumeClaims: resource.MustParse("3")}}
	updateStatus(t, quota)
	b := &v1alpha1.EtcdBackup{Namespace: f.cluster.Namespace, Name: "first"}
	b.Spec.ClusterName, b.Spec.StoreName = "demo", f.createStore(mainStore, "volume://backups").Name
	create(t, b)
	b.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionTrue, Reason: "Complete", LastTransitionTime: metav1.Now()},
	}
	updateStatus(t, b)
	r := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: "back"}
	r.Spec.ClusterName, r.Spec.Source, r.Spec.Backup = "demo", v1alpha1.RestoreSourceBackup, &v1alpha1.BackupSelector{BackupName: "first"}
	r.Spec.ReplacesClusterID = clusterID.String()
	create(t, r)
	wantBlocked := func(reason, message string) {
		t.Helper()
		if c := f.settle(t, f.cluster); c.Status.Record.Restore != nil {
			t.Errorf("the restore has started: %+v", c.Status.Record.Restore)
		}
		f.wantRestoreCondition(r, reason, message)
	}
	wantBlocked("QuotaExceeded", "allows persistentvolumeclaims=5, but must allow 6")
	remove(t, quota)
	f.settle(t, f.cluster)
	result := fetchedResult()
	result.Fetch.Manifest.Name = builders.BackupName(b)
	result.Fetch.Plain = &backupformat.Content{Size: f.cluster.Spec.Storage.Size.Value() - 100<<20, SHA256: "abc"}
	finishJob(t, keyIn(f.cluster, builders.VerificationJobName("back")), true, result)
	wantBlocked("RestoreFailed", "does not fit on volumes")

	// Between the epochs, the live StatefulSet has a claim template that the next pods do not mount. That is no obstacle.
	c := getCluster(t, f.cluster)
	c.Status.Record.Epoch = 2
	updateStatus(t, c)
	dryRun := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: "dry", Spec: r.Spec}
	dryRun.Spec.DryRun = true
	create(t, dryRun)
	observed, err := f.Observer.Observe(t.Context(), c)
	if err == nil {
		err = f.Observer.ObserveDryRun(t.Context(), c, dryRun, observed)
	}
	if err != nil {
		t.Fatal(err)
	}
	if rejection := observed.Observation.RestoreRequest.StatefulSetRejection; rejection != "" {
		t.Errorf("the StatefulSet is rejected: %s", rejection)
	}
}

// TestRestoreActionPreconditions verifies that each restore action checks its preconditions against live objects,
// regardless of the plan.
func TestRestoreActionPreconditions(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	for wantErr, action := range map[string]action.Action{
		`EtcdRestore "back" is not asked for`: action.BeginRestore{Name: "back", UID: "u1", Epoch: 2},
		"no restore supersedes":               action.SupersedeVolumes{PVCs: []string{"data-demo-0"}, Epoch: 2, RestoreUID: "u1"},
		"no restore raises the epoch":         action.SwitchEpoch{From: 1, To: 2},
		"at epoch 1 is recorded":              action.RecordEpoch{Epoch: 2},
		"no restore to roll back":             action.RollBackRestore{To: 1},
		`EtcdRestore "back" is not under way`: action.CompleteRestore{Name: "back"},
		"is the cluster's own":                action.DeleteOldVolumes{PVCs: []string{"data-demo-0"}},
		"still shows":                         action.ScaleStatefulSet{From: 3, To: 0},
		"nobody knows where the backup is":    action.VerifyBackup{Restore: "back"},
	} {
		f.wantRejected(action, wantErr)
	}

	dryRun := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: "dry"}
	dryRun.Spec = v1alpha1.EtcdRestoreSpec{ClusterName: "demo", Source: v1alpha1.RestoreSourceSurvivor, DryRun: true}
	create(t, dryRun)
	f.wantRejected(action.BeginRestore{Name: "dry", UID: string(dryRun.UID), Epoch: 2}, "not asked for")

	// The epoch does not change while members run, and old PVCs are not deleted before their retention ends.
	now := metav1.NewTime(f.Observer.Now().Truncate(time.Second))
	c := getCluster(t, f.cluster)
	c.Status.Record.Restore = &v1alpha1.RestoreRecord{
		Name: "back", UID: "u1", Source: v1alpha1.RestoreSourceBackup, Epoch: 2, FormerEpoch: 1, FormerClusterID: c.Status.ClusterID, StartTime: &now,
	}
	updateStatus(t, c)
	f.wantRejected(action.SwitchEpoch{From: 1, To: 2}, "is still there")
	oldPVC := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{
		Namespace: c.Namespace, Name: "data-7-demo-0", Labels: f.getPVC(0).Labels, Annotations: map[string]string{
			v1alpha1.AnnotationFormed: "c7", v1alpha1.AnnotationKeptUntil: now.Add(time.Hour).UTC().Format(time.RFC3339),
		},
	}, Spec: *f.getPVC(0).Spec.DeepCopy()}
	create(t, oldPVC)
	f.wantRejected(action.DeleteOldVolumes{PVCs: []string{oldPVC.Name}}, "is kept until")
	oldPVC.Annotations = nil // Missing annotations do not permit the deletion either.
	update(t, oldPVC)
	f.wantRejected(action.DeleteOldVolumes{PVCs: []string{oldPVC.Name}}, "is kept until")
	// An expiry time that was set on a PVC in use must not cause its deletion after the restore.
	f.annotatePVC(0, v1alpha1.AnnotationKeptUntil, now.UTC().Format(time.RFC3339))
	f.mustRunAction(action.SupersedeVolumes{PVCs: []string{"data-demo-0"}, Epoch: 2, RestoreUID: "u1"})
	if until := f.getPVC(0).Annotations[v1alpha1.AnnotationKeptUntil]; until != "" {
		t.Errorf("the PVC is kept until %s, before the restore has ended", until)
	}
	if a, b := f.getPVC(0).Annotations, f.getPVC(1).Annotations; a[v1alpha1.AnnotationSuperseded] != "2" || b[v1alpha1.AnnotationSuperseded] != "" {
		t.Errorf("the PVCs have the annotations %v and %v", a, b)
	}
	// A rollback removes all marks of this restore. It also removes those of an earlier EtcdRestore whose record was
	// lost and whose work this restore continued.
	f.annotatePVC(1, v1alpha1.AnnotationSuperseded, "2")
	f.mustRunAction(action.RollBackRestore{To: 1})
	if c := getCluster(t, f.cluster); c.Status.Record.Restore != nil || c.Status.ClusterID != clusterID.String() ||
		f.getPVC(0).Annotations[v1alpha1.AnnotationSuperseded] != "" {
		t.Errorf("after the rollback: %+v, %v", c.Status, f.getPVC(0).Annotations)
	}
	if epoch := f.getPVC(1).Annotations[v1alpha1.AnnotationSuperseded]; epoch != "" {
		t.Errorf("after the rollback a PVC is still superseded by epoch %s", epoch)
	}
	if rolledBack := getCluster(t, f.cluster).Status.Record.RolledBack; !slices.Equal(rolledBack, []string{"u1"}) {
		t.Errorf("the rollbacks are recorded as %v, so the marks on the volumes are not lifted", rolledBack)
	}

	// No volume is marked after the rollback, and a formed cluster does not return to older volumes.
	f.wantRejected(action.RecordSupersession{}, "no restore supersedes")
	recovery := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: "older"}
	recovery.Spec = v1alpha1.EtcdRestoreSpec{ClusterName: "demo", Source: v1alpha1.RestoreSourceSurvivor, ReplacesClusterID: clusterID.String()}
	create(t, recovery)
	f.wantRejected(action.BeginRestore{Name: "older", UID: string(recovery.UID), Epoch: 2, ReturnTo: 1}, "has formed on its latest volumes")
}
