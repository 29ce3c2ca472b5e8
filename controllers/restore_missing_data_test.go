//go:build envtest

package controllers

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

// requestRestore creates an EtcdRestore of the cluster's present timeline.
func (f *clusterFixture) requestRestore(source v1alpha1.BackupSelector) *v1alpha1.EtcdRestore {
	f.t.Helper()
	restore := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: "back", Spec: v1alpha1.EtcdRestoreSpec{
		ClusterName: f.cluster.Name, ReplacesClusterID: clusterID.String(), Source: v1alpha1.RestoreSourceBackup, Backup: &source,
	}}
	create(f.t, restore)
	return restore
}

// failVerification lets the Job of a restore fail, and returns the message of the restore.
func (f *clusterFixture) failVerification(restore *v1alpha1.EtcdRestore, result backupformat.Result) message.Message {
	f.t.Helper()
	job := keyIn(f.cluster, builders.VerificationJobName(restore.Name))
	f.settle(f.t, f.cluster)
	finishJob(f.t, job, false, result)
	m := f.restoreMessage(restore)
	removeJob(f.t, getAs[batchv1.Job](f.t, job))
	return m
}

func (f *clusterFixture) restoreMessage(restore *v1alpha1.EtcdRestore) message.Message {
	f.t.Helper()
	reconcileOnce(f.t, f.NewRestoreReconciler(), restore)
	status := getAs[v1alpha1.EtcdRestore](f.t, client.ObjectKeyFromObject(restore)).Status
	return diagnosis.Read(status.Conditions, status.Diagnoses, v1alpha1.ConditionComplete)
}

// wantVerification verifies that a Job reads a backup for the restore, and returns that backup's name in the store.
func (f *clusterFixture) wantVerification(restore *v1alpha1.EtcdRestore) backupformat.Name {
	f.t.Helper()
	f.settle(f.t, f.cluster)
	job := getAs[batchv1.Job](f.t, keyIn(f.cluster, builders.VerificationJobName(restore.Name)))
	return backuppod.RequestOf(job).Selection.Name
}

func lostBackup(cause backupformat.Reason, b *v1alpha1.EtcdBackup) backupformat.Result {
	return backupformat.Result{Reason: cause, Message: "it cannot be read", LostBackup: builders.BackupName(b)}
}

// TestRestoreFindsDataLost verifies that a backup stops counting once a restore has found its data deleted or damaged, also without a
// schedule, and whether or not the restore names it. It counts again once a restore has read it. A failure that is not about its data shows nothing.
func TestRestoreFindsDataLost(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		source v1alpha1.BackupSelector
		cause  backupformat.Reason
		want   reason.Reason
	}{
		"deleted, and named":      {v1alpha1.BackupSelector{BackupName: "nightly"}, backupformat.NoBackup, reason.MissingInStore},
		"damaged, and the newest": {v1alpha1.BackupSelector{}, backupformat.Damaged, reason.DamagedInStore},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newBackupFixture(t, nil)
			backup := s.completeBackup()
			restore := s.requestRestore(c.source)

			s.failVerification(restore, backupformat.Result{Reason: c.cause, Message: "a segment cannot be read"})
			wantCondition(t, s.settle(t, s.cluster).Status.Conditions, v1alpha1.ConditionBackupHealthy, metav1.ConditionTrue, string(reason.BackupRecent))

			s.failVerification(restore, lostBackup(c.cause, backup))
			status := s.settle(t, s.cluster).Status
			wantCondition(t, status.Conditions, v1alpha1.ConditionBackupHealthy, metav1.ConditionFalse, string(reason.BackupMissing), backup.Name)
			wantCondition(t, s.settleBackup().Status.Conditions, v1alpha1.ConditionStalled, metav1.ConditionTrue, string(c.want))
			if counted := status.RecoveryPoint.Backup; counted != "" {
				t.Errorf("the recovery point is still that of %q", counted)
			}

			read := fetchedResult()
			read.Fetch.Manifest.Name = builders.BackupName(backup)
			finishJob(t, keyIn(s.cluster, builders.VerificationJobName(restore.Name)), true, read)
			s.restoreMessage(restore)
			wantCondition(t, s.settleBackup().Status.Conditions, v1alpha1.ConditionAvailable, metav1.ConditionTrue, string(reason.InStore))
		})
	}
}

// TestLossInCopyOfStoreDoesNotCount verifies that a backup stays healthy if only another store has lost its copy.
func TestLossInCopyOfStoreDoesNotCount(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	backup := s.completeBackup()
	s.createStore("replica", "s3://replica")

	s.failVerification(s.requestRestore(v1alpha1.BackupSelector{StoreName: "replica"}), lostBackup(backupformat.Damaged, backup))
	wantCondition(t, s.settle(t, s.cluster).Status.Conditions, v1alpha1.ConditionBackupHealthy, metav1.ConditionTrue, string(reason.BackupRecent))
}

// TestCheckDoesNotClearDamage verifies that a damaged backup does not count again because a check finds its objects, and that its
// restore offers the backup before it.
func TestCheckDoesNotClearDamage(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Schedule = "0 0 29 2 *" })
	earlier, damaged := s.getBackup(s.addBackup(time.Hour)), s.getBackup(s.addBackup(time.Minute))
	restore := s.requestRestore(v1alpha1.BackupSelector{BackupName: damaged.Name})
	other := cure.Follow(t, advice.RestoreEarlierBackup).Reached(s.failVerification(restore, lostBackup(backupformat.Damaged, damaged)))

	s.startStoreCheck()
	s.finishStoreCheck(backupformat.Result{})
	s.settleSchedule()
	s.wantBackupHealth(metav1.ConditionFalse, "BackupMissing", "is damaged in the store")

	removeJob(t, getAs[batchv1.Job](t, keyIn(s.cluster, builders.VerificationJobName(restore.Name)))) // No garbage collector runs.
	runCommand(t, other.Command())
	if got := s.wantVerification(restore); got != builders.BackupName(earlier) {
		t.Errorf("the new restore reads %s", got)
	}
	other.Cured("")
}

// TestLossStartsCheck verifies that a schedule checks its other backups once a restore has found one deleted, and that what this check
// finds starts no further one.
func TestLossStartsCheck(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Schedule = "0 0 29 2 *" })
	first := s.startStoreCheck()
	s.finishStoreCheck(backupformat.Result{})
	schedule := s.settleSchedule()
	schedule.Status.LastStoreCheckTime = new(metav1.NewTime(first.CreationTimestamp.Add(-time.Hour)))
	updateStatus(t, schedule)
	earlier, newest := s.getBackup(s.addBackup(time.Hour)), s.getBackup(s.addBackup(time.Minute))
	checkUID := func() types.UID {
		s.settleSchedule()
		return getAs[batchv1.Job](t, s.storeCheckJobKey()).UID
	}
	if checkUID() != first.UID {
		t.Fatal("a check has started without a loss")
	}

	s.failVerification(s.requestRestore(v1alpha1.BackupSelector{BackupName: newest.Name}), lostBackup(backupformat.NoBackup, newest))
	second := checkUID()
	if second == first.UID {
		t.Fatal("the loss has started no check")
	}

	s.finishStoreCheck(backupformat.Result{Check: backupformat.CheckResult{Missing: []int{0, 1}}})
	if checkUID() != second {
		t.Error("the check's own finding has started another")
	}
	wantCondition(t, s.getBackup(earlier.Name).Status.Conditions, v1alpha1.ConditionAvailable, metav1.ConditionFalse, string(reason.MissingInStore))
}

// TestBootstrapFindsDataLost verifies that the backup of another cluster stops counting once a new cluster has found it damaged.
func TestBootstrapFindsDataLost(t *testing.T) {
	t.Parallel()
	f := newBootstrapFixture(t)
	f.createStore(mainStore, bucketURL)
	f.createStoreSecret()
	backup := &v1alpha1.EtcdBackup{Namespace: f.cluster.Namespace, Name: "nightly", Spec: v1alpha1.EtcdBackupSpec{ClusterName: "original"}}
	create(t, backup)
	backup.Status.StoreName, backup.Status.StoreURL = mainStore, storeref.URL(f.getStore())
	meta.SetStatusCondition(&backup.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionTrue, Reason: "Complete"})
	updateStatus(t, backup)
	f.settle(t, f.cluster)

	finishJob(t, keyIn(f.cluster, builders.SendJobName(f.cluster)), false, lostBackup(backupformat.Damaged, backup))
	f.settle(t, f.cluster)
	get(t, client.ObjectKeyFromObject(backup), backup)
	wantCondition(t, backup.Status.Conditions, v1alpha1.ConditionAvailable, metav1.ConditionFalse, string(reason.DamagedInStore))
}
