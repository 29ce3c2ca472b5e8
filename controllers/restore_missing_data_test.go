//go:build envtest

package controllers

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// TestRestoreFindsDataMissing verifies that a backup stops counting once a restore has found its data deleted, also without a schedule.
// A store that does not answer shows nothing about the data.
func TestRestoreFindsDataMissing(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.createStoreSecret()
	s.settleBackup()
	s.finishJob(builders.SaveJobName(s.backup.Name), true, successfulResult())
	backup := s.settleBackup()
	restore := &v1alpha1.EtcdRestore{Namespace: s.cluster.Namespace, Name: "back", Spec: v1alpha1.EtcdRestoreSpec{
		ClusterName: s.cluster.Name, ReplacesClusterID: clusterID.String(),
		Source: v1alpha1.RestoreSourceBackup, Backup: &v1alpha1.BackupSelector{BackupName: backup.Name},
	}}
	create(t, restore)

	job := keyIn(s.cluster, builders.VerificationJobName(restore.Name))
	verifyWith := func(result backupformat.Result) *v1alpha1.EtcdCluster {
		t.Helper()
		s.settle(t, s.cluster)
		finishJob(t, job, result.Reason == "", result)
		reconcileOnce(t, s.NewRestoreReconciler(), restore)
		removeJob(t, getAs[batchv1.Job](t, job))
		return s.settle(t, s.cluster)
	}

	c := verifyWith(backupformat.Result{Reason: backupformat.Unreachable, Message: "nothing answers"})
	wantCondition(t, c.Status.Conditions, v1alpha1.ConditionBackupHealthy, metav1.ConditionTrue, string(reason.BackupRecent))

	c = verifyWith(backupformat.Result{Reason: backupformat.NoBackup, Message: "it has a manifest and no data"})
	wantCondition(t, c.Status.Conditions, v1alpha1.ConditionBackupHealthy, metav1.ConditionFalse, string(reason.BackupMissing), backup.Name)
	wantCondition(t, s.settleBackup().Status.Conditions, v1alpha1.ConditionStalled, metav1.ConditionTrue, string(reason.MissingInStore))
	if counted := c.Status.RecoveryPoint.Backup; counted != "" {
		t.Errorf("the recovery point is still that of %q", counted)
	}
}
