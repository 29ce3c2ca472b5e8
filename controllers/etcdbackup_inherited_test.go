//go:build envtest

package controllers

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/resource"
)

// restoreBackup creates a copy of a complete EtcdBackup as Velero does, and lets its Job find the data.
func (f *clusterFixture) restoreBackup(original *v1alpha1.EtcdBackup) *backupFixture {
	f.t.Helper()
	b := &v1alpha1.EtcdBackup{Spec: original.Spec}
	b.Namespace, b.Name, b.Labels, b.Annotations = f.cluster.Namespace, original.Name, original.Labels, original.Annotations
	create(f.t, b)
	s := &backupFixture{f, &EtcdBackupReconciler{f.Operator}, b}
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "FindingData", original.Status.Location)
	s.wantJobArg(resource.FindJobName(b.Name), fmt.Sprintf(`"name":%q,"sha256":%q`, resource.BackupName(original), original.Status.SHA256))
	result := foundResult()
	result.Find.Manifest.CreatedAt, result.Find.Manifest.Timeline = original.Status.StartTime.Add(-time.Hour), timeline.Origin{}.Begin(clusterID, 0)
	result.Find.Manifest.Cluster.ID = clusterID.String()
	s.finishJob(resource.FindJobName(b.Name), true, result)
	got := s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "inherited").Status
	if got.Location != original.Status.Location || !got.StartTime.Time.Equal(result.Find.Manifest.CreatedAt) || got.Timeline.ID != clusterID.String() {
		f.t.Errorf("the status is %+v", got)
	}
	s.wantWrites(f.t, 0, "an inherited backup", func() { s.settleBackup() })
	return s
}

func (s *backupFixture) wantJobArg(job, arg string) corev1.Container {
	s.t.Helper()
	c := getAs[batchv1.Job](s.t, keyIn(s.cluster, job)).Spec.Template.Spec.Containers[0]
	if !strings.Contains(c.Args[0], arg) {
		s.t.Errorf("Job %s lacks %s: %v", job, arg, c.Args)
	}
	return c
}

func (s *backupFixture) adopt(uid string) {
	s.t.Helper()
	b := s.settleBackup()
	b.Annotations[v1alpha1.AnnotationAdopted] = uid
	update(s.t, b)
}

// TestInheritedBackup verifies that a restored scheduled backup means its old data, that its restored Job is deleted,
// and that retention deletes the data only after an adoption.
func TestInheritedBackup(t *testing.T) {
	t.Parallel()
	s := newScheduleFixtureWithoutSecret(t, func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Template.WhenExpired, s.Spec.Retention = v1alpha1.ExpiryDelete, &v1alpha1.BackupRetention{KeepLast: 1}
	})
	original := s.createBlockedBackup(s.advanceToNextRun()).completeBackup()
	remove(t, original)
	job := getAs[batchv1.Job](t, keyIn(original, resource.SaveJobName(original.Name)))
	job.OwnerReferences = nil
	update(t, job)
	b := s.restoreBackup(original)
	reconcileOnce(t, &JobReconciler{s.Operator}, job)
	b.adopt(string(original.UID))
	s.runBackup(true)
	s.wantScheduleCondition(v1alpha1.ConditionRetentionApplied, metav1.ConditionTrue, "RetentionApplied", "Retention skips")
	s.wantMarked()
	b.settleBackup()
	b.wantNoEraseJob()
	wantNotFound[batchv1.Job](t, client.ObjectKeyFromObject(job))

	b.adopt(string(b.backup.UID))
	s.deleteExpiredNow()
	c := b.wantJobArg(s.pruneJobKey().Name, "."+string(original.UID))
	for _, c := range []corev1.Container{c, job.Spec.Template.Spec.Containers[0]} {
		if !slices.Contains(c.Env, corev1.EnvVar{Name: backupformat.EnvJobNamespace, Value: original.Namespace}) {
			t.Errorf("container %s has no guard against copies: %v", c.Name, c.Env)
		}
	}
}

// TestInheritedBackupInOtherNamespace verifies that such a copy cannot delete the original's data, even on request.
func TestInheritedBackupInOtherNamespace(t *testing.T) {
	t.Parallel()
	other := newClusterWithStore(t, 1)
	other.createStoreSecret()
	b := other.restoreBackup(newBackupFixture(t, nil).completeBackup())
	b.adopt(string(b.backup.UID))
	b.annotateDeleteData("true")
	b.wantBackupCondition(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "DataNotAdopted", "the original may still need")
	b.wantNoEraseJob()
}

// TestScheduleRenamesLateBackup verifies that a backup that was blocked for hours is made under the current time.
func TestScheduleRenamesLateBackup(t *testing.T) {
	t.Parallel()
	s := newScheduleFixtureWithoutSecret(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Schedule = "@daily" })
	b := s.createBlockedBackup(s.advanceToNextRun())
	s.now = s.now.Add(5 * time.Hour)
	s.createStoreSecret()
	b.wantBackupCondition(v1alpha1.ConditionFailed, metav1.ConditionTrue, "TooLate", "")
	s.settleSchedule()
	name := timetable.Name("often", s.now)
	s.wantBackups(name)
	s.backupFixtureFor(name).wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
}

// TestScheduleFindsFormerLineage verifies that a new schedule checks its store before the first run, that the cluster
// reports another lineage until it is acknowledged, and that retention keeps its backups even then.
func TestScheduleFindsFormerLineage(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	s.schedule.Status.Record.LastStoreCheckScope = ""
	updateStatus(t, s.schedule)
	former := []string{s.addBackup(2 * time.Hour), s.addBackup(time.Hour)}
	for _, name := range former {
		b := s.getBackup(name)
		b.Status.ClusterID, b.Status.Timeline = "f0", &v1alpha1.Timeline{ID: "f0", Lineage: "f0"}
		updateStatus(t, b)
	}
	s.now = s.schedule.CreationTimestamp.Time
	s.settleSchedule()
	s.finishStoreCheck(backupformat.Result{Check: backupformat.CheckResult{Lineages: []backupformat.Lineage{
		{ID: clusterID, Timeline: clusterID, CreatedAt: time.Now()}, {ID: 0xf0, Timeline: 0xf0, CreatedAt: time.Now()},
	}}})
	s.wantScheduleCondition(v1alpha1.ConditionHealthy, metav1.ConditionFalse, string(reason.FormerBackupsFound), `"acknowledgedClusterIDs":["f0"]`)
	s.wantSteadyState()
	own := s.runBackup(true)
	s.wantBackupHealth(metav1.ConditionFalse, string(reason.FormerBackupsFound), `"acknowledgedClusterIDs":["f0"]`)
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.AcknowledgedClusterIDs = []string{"f0"} })
	s.settleSchedule()
	s.wantBackupHealth(metav1.ConditionTrue, string(reason.BackupRecent), own)
	s.wantBackups(append(former, own)...)
}
