//go:build envtest

package controllers

import (
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/storecheck"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

// TestScheduleChecksTheStore verifies that a Job checks the store once a week, but not during a backup, and that one
// write records the result. A backup that is missing from the store does not count for retention until it is found again.
func TestScheduleChecksTheStore(t *testing.T) {
	t.Parallel()
	month := strconv.Itoa(int(time.Now().AddDate(0, 6, 0).Month())) // No scheduled backup is due during the test.
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Schedule, s.Spec.Retention = "0 0 1 "+month+" *", &v1alpha1.BackupRetention{KeepLast: 2}
	})
	older, newer := s.addBackup(time.Hour), s.addBackup(time.Minute)
	running := s.addBackup(0)
	s.now = time.Now().Add(8 * 24 * time.Hour)
	s.settleSchedule()
	wantNotFound[batchv1.Job](t, s.storeCheckJobKey())
	s.now = time.Now().Add(-2 * time.Hour)
	s.finishBackup(running, false)
	job := s.startStoreCheck()
	if names := resource.ExpectedBackups(job); strings.Join(names, " ") != newer+" "+older && strings.Join(names, " ") != older+" "+newer {
		t.Errorf("the Job checks %v, want %s and %s", names, newer, older)
	}
	s.wantSteadyState()

	s.finishStoreCheck(backupformat.Result{Check: backupformat.CheckResult{Cleaned: 2}})
	before := s.writes.Load()
	current := s.wantScheduleCondition(v1alpha1.ConditionStoreChecked, metav1.ConditionTrue, "StoreChecked", "2 objects and uploads")
	if n := s.writes.Load() - before; n != 1 {
		t.Errorf("a successful store check caused %d writes", n)
	}
	if checkedAt := current.Status.LastStoreCheckTime; checkedAt == nil || !checkedAt.Time.Equal(job.CreationTimestamp.Time) {
		t.Errorf("the store was last checked at %v, want %v", checkedAt, job.CreationTimestamp)
	}
	s.wantSteadyState()

	// The next check does not find the newer backup.
	job = s.startNextStoreCheck(job)
	index := 0
	if resource.ExpectedBackups(job)[0] != newer {
		index = 1
	}
	s.finishStoreCheck(backupformat.Result{Check: backupformat.CheckResult{Missing: []int{index}}})
	s.wantScheduleCondition(v1alpha1.ConditionStoreChecked, metav1.ConditionFalse, "MissingInStore", newer)
	wantCondition(t, s.getSchedule().Status.Conditions, v1alpha1.ConditionHealthy, metav1.ConditionFalse, string(reason.BackupMissing), newer)

	b := s.getBackup(newer)
	wantCondition(t, b.Status.Conditions, v1alpha1.ConditionAvailable, metav1.ConditionFalse, "MissingInStore", "put it back")
	copyBack := cure.Follow(t, advice.CopyBackupBack).Reached(s.backupFixtureFor(newer).backupMessage(v1alpha1.ConditionAvailable))
	wantCondition(t, b.Status.Conditions, v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "")
	s.backupFixtureFor(newer).wantBackupCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "MissingInStore", "put it back")
	s.backupFixtureFor(newer).wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "MissingInStore", "")
	s.wantSteadyState()
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention.KeepLast = 1 })
	s.settleSchedule()
	s.wantMarked()

	// The newer backup is found again, so the older one expires.
	job = s.startNextStoreCheck(job)
	s.finishStoreCheck(backupformat.Result{})
	s.wantScheduleCondition(v1alpha1.ConditionStoreChecked, metav1.ConditionTrue, "StoreChecked", "")
	copyBack.Cured(s.scheduleReason(v1alpha1.ConditionStoreChecked))
	wantCondition(t, s.getBackup(newer).Status.Conditions, v1alpha1.ConditionAvailable, metav1.ConditionTrue, "InStore", "again")
	wantNotStalled(t, s.backupFixtureFor(newer).wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "").Status.Conditions)
	s.wantMarked(older)

	job = s.startNextStoreCheck(job)
	s.finishStoreCheck(backupformat.Result{Reason: backupformat.Unreachable, Message: "nothing answers there"})
	s.wantScheduleCondition(v1alpha1.ConditionStoreChecked, metav1.ConditionFalse, "StoreCheckFailed", "nothing answers there")
	s.wantSteadyState()
	s.startNextStoreCheck(job)
	s.finishStoreCheck(backupformat.Result{})
	s.wantScheduleCondition(v1alpha1.ConditionStoreChecked, metav1.ConditionTrue, "StoreChecked", "")

	// If the previous Job still exists, it is deleted first.
	check := s.plan().Check
	check.Decision.Action = storecheck.Start
	if err := s.act(check); !errors.Is(err, act.ErrNotYet) {
		t.Errorf("while the previous Job exists: %v", err)
	}
	wantNotFound[batchv1.Job](t, s.storeCheckJobKey())
}

// TestStoreCheckAfterClockWasSetBack verifies that one Job is enough although the last check seems to be newer than it.
func TestStoreCheckAfterClockWasSetBack(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, nil)
	current := s.getSchedule()
	current.Status.LastStoreCheckTime, current.Status.Record.LastStoreCheckScope = new(metav1.NewTime(s.now.Add(30*time.Second))), "outdated"
	updateStatus(t, current)

	s.settleSchedule()
	job := getAs[batchv1.Job](t, s.storeCheckJobKey())
	s.finishStoreCheck(backupformat.Result{})
	s.wantScheduleCondition(v1alpha1.ConditionStoreChecked, metav1.ConditionTrue, "StoreChecked", "")
	if getAs[batchv1.Job](t, s.storeCheckJobKey()).UID != job.UID {
		t.Error("the check was repeated")
	}
}

func (s *scheduleFixture) storeCheckJobKey() client.ObjectKey {
	return keyIn(s.cluster, resource.StoreCheckJobName(s.schedule.Name))
}

// addBackup creates a completed backup of the given age and returns its name. With age 0, the backup is still running.
func (s *scheduleFixture) addBackup(age time.Duration) string {
	s.t.Helper()
	name := timetable.Name(s.schedule.Name, time.Now().AddDate(-1, 0, 0).Add(-age))
	b := resource.ScheduledBackup(s.schedule, s.getStore(), name)
	create(s.t, b)
	b.Status.ScheduleName = s.schedule.Name
	updateStatus(s.t, b)
	if age > 0 {
		s.now = time.Now().Add(-age)
		s.finishBackup(name, true)
	}
	return name
}

// startStoreCheck advances the clock by more than a week, so that a store check starts. It then resets the clock,
// because the API server gives the Job a real timestamp.
func (s *scheduleFixture) startStoreCheck() *batchv1.Job {
	s.t.Helper()
	s.now = time.Now().Add(8 * 24 * time.Hour)
	s.settleSchedule()
	s.now = time.Now()
	return getAs[batchv1.Job](s.t, s.storeCheckJobKey())
}

// startNextStoreCheck deletes the previous Job, backdates the previous check, and starts a new one.
func (s *scheduleFixture) startNextStoreCheck(previousJob *batchv1.Job) *batchv1.Job {
	s.t.Helper()
	remove(s.t, previousJob, client.PropagationPolicy(metav1.DeletePropagationBackground))
	current := s.getSchedule()
	backdated := metav1.NewTime(current.Status.LastStoreCheckTime.Add(-time.Hour))
	current.Status.LastStoreCheckTime = &backdated
	updateStatus(s.t, current)
	return s.startStoreCheck()
}

// finishStoreCheck finishes the store check Job with the given result.
func (s *scheduleFixture) finishStoreCheck(r backupformat.Result) {
	s.t.Helper()
	finishJob(s.t, s.storeCheckJobKey(), r.Reason == "", r)
}
