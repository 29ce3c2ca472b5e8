//go:build envtest

package controllers

import (
	"errors"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestScheduleWithCorrectedPVC verifies that a backup with a mistyped PVC is dropped once the store is corrected.
// The schedule must not wait for a deletion Job, which could not start either.
func TestScheduleWithCorrectedPVC(t *testing.T) {
	t.Parallel()
	s := newScheduleFixtureWithoutSecret(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Template.WhenExpired = v1alpha1.ExpiryDelete })
	s.recreateStore("volume://bakcups")
	s.settleSchedule()
	stuckName := timetable.Name("often", s.advanceToNextRun())
	s.settleSchedule()
	b := s.getBackup(stuckName)
	create(t, resource.SaveJob(b, s.cluster, resource.JobInputs{BackupImage: "backup", MemberImage: "member"}))
	job := getAs[batchv1.Job](t, keyIn(s.cluster, resource.SaveJobName(stuckName)))
	b.Status.StartTime, b.Status.Record.JobUID = &job.CreationTimestamp, string(job.UID)
	meta.SetStatusCondition(&b.Status.Conditions, metav1.Condition{
		Type: v1alpha1.ConditionComplete, Status: metav1.ConditionFalse, Reason: string(reason.PodNotStarting), ObservedGeneration: b.Generation,
	})
	updateStatus(t, b)
	s.settleSchedule()
	s.wantBackups(stuckName)

	s.recreateStore("volume://backups")
	next := timetable.Name("often", s.advanceToNextRun())
	s.settleSchedule()
	s.wantBackups(next)
}

// createBlockedBackup lets the schedule create a backup that cannot start because its Secret is missing.
func (s *scheduleFixture) createBlockedBackup(slot time.Time) *backupFixture {
	s.t.Helper()
	s.settleSchedule()
	b := s.backupFixtureFor(timetable.Name("often", slot))
	b.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "SecretInvalid", "")
	return b
}

func (s *scheduleFixture) correctStore() {
	s.t.Helper()
	s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.SecretName += "-corrected" })
	s.settleSchedule()
}

// TestScheduleKeepsBackupOfUnseenJob verifies that a backup is kept if its Job was deleted before the operator
// observed it, because the Job may have written data.
func TestScheduleKeepsBackupOfUnseenJob(t *testing.T) {
	t.Parallel()
	for name, hasSecondJob := range map[string]bool{"no Job exists": false, "the pod of the next Job is unschedulable": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newScheduleFixtureWithoutSecret(t, nil)
			b := s.createBlockedBackup(s.advanceToNextRun())
			b.createStoreSecret()
			job := keyIn(s.cluster, resource.SaveJobName(b.backup.Name))
			s.afterWrite = func(string, runtime.Object) error {
				if apiServer.Get(t.Context(), job, &batchv1.Job{}) == nil {
					return errors.New("the operator crashed")
				}
				return nil
			}
			if _, err := b.controller.Reconcile(t.Context(), requestFor(b.backup)); err == nil {
				t.Fatal("no Job was created")
			}
			s.afterWrite = nil
			removeJob(t, getAs[batchv1.Job](t, job))
			if hasSecondJob {
				b.settleBackup()
				_, pod := createJobPod(t, job, corev1.PodPending, backupformat.Result{})
				pod.Status = corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{
					{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: "no node"},
				}}
				updateStatus(t, pod)
				b.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "PodNotStarting", "")
			}
			s.correctStore()
			if s.getBackup(b.backup.Name).UID != b.backup.UID {
				t.Error("the backup was deleted and recreated")
			}
		})
	}
}

// TestScheduleDropsBackupOfRefusedJob verifies that a backup is replaced if the API server rejected its Job, because
// no data was written.
func TestScheduleDropsBackupOfRefusedJob(t *testing.T) {
	t.Parallel()
	s := newScheduleFixtureWithoutSecret(t, nil)
	b := s.createBlockedBackup(s.advanceToNextRun())
	b.createStoreSecret()
	failCreation[*batchv1.Job](s.testOperator, errNoLimits)
	b.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "PodNotStarting", "limits are required")
	s.correctStore()
	s.wantRecreated(b.backup)
}

// TestScheduleRepeatsImmediateBackup verifies that the immediate backup is recreated after each correction of the
// store, even if any one write fails.
func TestScheduleRepeatsImmediateBackup(t *testing.T) {
	t.Parallel()
	s := newScheduleFixtureWithoutSecret(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Immediate = true })
	s.now = s.getSchedule().CreationTimestamp.Time
	for n := range 8 {
		stuck := s.createBlockedBackup(s.now).backup
		s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.SecretName += "-corrected" })
		s.failNthWrite(n/2+1, n%2 == 1) // The writes are: status, deletion, new backup, its mark.
		s.reconcileWithRetries()
		s.beforeWrite, s.afterWrite = nil, nil
		s.settleSchedule()
		s.wantRecreated(stuck)
	}
}

// TestScheduleKeepsMutatedBackup verifies that a backup is kept if an admission policy has mutated it. Recreating it
// would loop forever.
func TestScheduleKeepsMutatedBackup(t *testing.T) {
	t.Parallel()
	s := newScheduleFixtureWithoutSecret(t, nil)
	s.beforeWrite = func(verb string, o runtime.Object) error {
		if b, ok := o.(*v1alpha1.EtcdBackup); ok && verb == "create" {
			b.Spec.Timeout = &v1alpha1.Duration{Duration: 5 * time.Hour}
		}
		return nil
	}
	b := s.createBlockedBackup(s.advanceToNextRun()).backup
	s.settleSchedule()
	if s.getBackup(b.Name).UID != b.UID {
		t.Error("the backup was deleted and recreated")
	}
}

// wantRecreated checks that a new backup of the same name has replaced the stuck one, and that the status names it.
func (s *scheduleFixture) wantRecreated(stuck *v1alpha1.EtcdBackup) {
	s.t.Helper()
	s.wantBackups(stuck.Name)
	if s.getBackup(stuck.Name).UID == stuck.UID {
		s.t.Fatal("the backup that cannot start still exists")
	}
	if status := s.getSchedule().Status; status.LastBackup != stuck.Name || status.LastScheduleTime.After(s.now) {
		s.t.Errorf("the status names %q of %v at %v", status.LastBackup, status.LastScheduleTime, s.now)
	}
	s.wantSteadyState()
}
