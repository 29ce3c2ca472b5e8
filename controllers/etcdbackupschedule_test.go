//go:build envtest

package controllers

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/test/tier"
)

// TestScheduleRuns verifies that backups are created from the template at the scheduled times, one at a time, with no
// writes in between.
func TestScheduleRuns(t *testing.T) {
	tier.Declare(t, 4*tier.Seconds, tier.MainPath)
	t.Parallel()
	s := newScheduleFixture(t, nil)
	current := s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "The next backup begins at")
	wantCondition(t, current.Status.Conditions, v1alpha1.ConditionHealthy, metav1.ConditionUnknown, string(reason.NoBackup), "")
	s.wantBackups()
	s.wantSteadyState()
	s.now = s.now.Truncate(time.Hour).Add(time.Hour - time.Second)
	s.wantSteadyState()
	if result, _ := s.reconcileSchedule(); result.RequeueAfter != time.Second {
		t.Errorf("one second before the scheduled time, RequeueAfter is %s", result.RequeueAfter)
	}

	slot := s.advanceToNextRun()
	first := timetable.Name("often", slot)
	s.wantWrites(t, 3, "a run, with its backup, its mark and the status,", func() { current = s.settleSchedule() })
	s.wantBackups(first)
	if st := current.Status; st.LastBackup != first || !st.LastScheduleTime.Time.Equal(slot) || !slices.Equal(st.Active, []string{first}) ||
		!st.NextScheduleTime.Time.Equal(slot.Add(time.Hour)) || st.Operator != s.Observer.Self {
		t.Errorf("the status is %+v", st)
	}
	b := s.getBackup(first)
	if b.Labels[v1alpha1.LabelSchedule] != "often" || len(b.OwnerReferences) != 0 || b.Spec.ClusterName != s.cluster.Name ||
		b.Spec.StoreName != mainStore || b.Spec.Verification != v1alpha1.VerificationRestore || b.Spec.WhenExpired != v1alpha1.ExpiryRetain {
		t.Errorf("the created backup is %+v", b)
	}

	// The second backup is created only after the first has finished.
	second := timetable.Name("often", s.advanceToNextRun())
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "StillRunning", first)
	s.wantBackups(first)
	s.wantSteadyState()
	s.finishBackup(first, true)
	current = s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "")
	s.wantBackups(first, second)
	if current.Status.LastSuccessfulTime == nil {
		t.Error("lastSuccessfulTime is not set after the first backup")
	}
	wantCondition(t, current.Status.Conditions, v1alpha1.ConditionHealthy, metav1.ConditionTrue, string(reason.BackupRecent), first)
	s.finishBackup(second, false)
	s.wantScheduleCondition(v1alpha1.ConditionHealthy, metav1.ConditionFalse, string(reason.BackupFailed), "The store is full")
	s.wantSteadyState()
}

// TestScheduleMissed verifies that several missed runs result in one backup, and that a backup is not recreated after
// a user deletes it.
func TestScheduleMissed(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, nil)
	s.settleSchedule()
	for range 5 {
		s.advanceToNextRun()
	}
	name := timetable.Name("often", s.now)
	s.now = s.now.Add(10 * time.Minute)
	s.settleSchedule()
	s.wantBackups(name)
	remove(t, s.getBackup(name))
	s.settleSchedule()
	s.wantBackups()
}

// TestScheduleImmediate verifies that spec.immediate creates the first backup at once, but not before the cluster has
// bootstrapped.
func TestScheduleImmediate(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Immediate = true })
	current := s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "")
	first := timetable.Name("often", current.CreationTimestamp.Time)
	s.wantBackups(first)
	s.finishBackup(first, true)
	s.settleSchedule()
	s.wantBackups(first)

	pendingCluster := createCluster(t, nil)
	o := newTestOperator("system/a")
	pendingCluster = o.settle(t, pendingCluster)
	other := &scheduleFixture{
		clusterFixture: &clusterFixture{t: t, testOperator: o, cluster: pendingCluster}, schedule: newHourlySchedule(pendingCluster),
		now: time.Now(), controller: &EtcdBackupScheduleReconciler{o.Operator},
	}
	other.schedule.Spec.Immediate = true
	create(t, other.schedule)
	other.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "ClusterNotReady", "is not formed yet")
	other.wantBackups()
	other.wantSteadyState()
}

// TestScheduleSuspended verifies that a suspended schedule creates no backups, and does not catch up on them when it
// is resumed.
func TestScheduleSuspended(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Suspend = true })
	s.advanceToNextRun()
	current := s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "Suspended", "set spec.suspend to false")
	if current.Status.NextScheduleTime != nil {
		t.Errorf("the suspended schedule has nextScheduleTime %s", current.Status.NextScheduleTime)
	}
	s.advanceToNextRun()
	s.now = s.now.Add(time.Minute)
	s.settleSchedule()
	s.wantSteadyState()
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Suspend = false })
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "")
	s.wantBackups()
	name := timetable.Name("often", s.advanceToNextRun())
	s.settleSchedule()
	s.wantBackups(name)
}

// TestScheduleRetention verifies that retention deletes one expired backup in each reconcile, and never the last
// verified one. It ignores backups without the schedule's label.
func TestScheduleRetention(t *testing.T) {
	tier.Declare(t, 11*tier.Seconds, tier.MainPath)
	t.Parallel()
	s := newScheduleFixture(t, nil)
	var names []string
	for range 4 {
		names = append(names, s.runBackup(true))
	}
	manualBackup := &v1alpha1.EtcdBackup{}
	manualBackup.Namespace, manualBackup.Name = s.cluster.Namespace, "by-hand"
	manualBackup.Spec.ClusterName = s.cluster.Name
	create(t, manualBackup)
	s.wantBackups(append([]string{"by-hand"}, names...)...)
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 2, KeepFailed: 1}
	})
	s.deleteExpiredNow()
	current := s.settleSchedule()
	s.wantBackups(append([]string{"by-hand"}, names[2:]...)...)
	s.wantSteadyState()
	if current.Status.LastSuccessfulTime == nil || current.Status.LastBackup != names[3] {
		t.Errorf("the status lost the last run after retention: %+v", current.Status)
	}
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention.KeepLast = 1 })
	s.now = s.now.Add(time.Second)
	s.deleteExpiredNow()
	verified := names[3]
	var failed string
	for range 3 {
		failed = s.runBackup(false)
	}
	s.wantBackups("by-hand", verified, failed)
}

// TestScheduleMalformed verifies that the condition names an invalid field and its problem, and that the schedule
// starts at the time of the correction.
func TestScheduleMalformed(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.TimeZone = "Europe/Berlinn" })
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "BadSchedule", `spec.timeZone "Europe/Berlinn": it is not the IANA name`)
	s.advanceToNextRun()
	s.wantSteadyState()
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.TimeZone, s.Spec.Schedule = "", "0 0 31 2 *" })
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "BadSchedule", `spec.schedule "0 0 31 2 *": it never matches`)
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Schedule = "0 * * * *" })
	s.now = s.now.Add(time.Minute)
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "")
	s.wantBackups()
}

// TestScheduleOrClusterDeleted verifies that a schedule without its cluster neither creates nor deletes backups, and
// that backups outlive their schedule.
func TestScheduleOrClusterDeleted(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, nil)
	names := []string{s.runBackup(true), s.runBackup(true)}
	remove(t, getCluster(t, s.cluster))
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	s.advanceToNextRun()
	current := s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "ClusterNotFound", `no EtcdCluster "demo"`)
	s.wantBackups(names...)
	s.wantSteadyState()
	remove(t, current)
	reconcileOnce(t, s.controller, s.schedule)
	wantNotFound[v1alpha1.EtcdBackupSchedule](t, client.ObjectKeyFromObject(current))
	s.wantBackups(names...)
}

// TestScheduleOfAnotherOperator verifies that the operator ignores a schedule of another operator's cluster.
func TestScheduleOfAnotherOperator(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Immediate = true })
	other := newTestOperator("system/b")
	other.wantWrites(t, 0, "the other operator", func() { reconcileOnce(t, &EtcdBackupScheduleReconciler{other.Operator}, s.schedule) })
	s.wantBackups()
}

// TestScheduleRecreated verifies that a schedule is reconciled if it was deleted and recreated during a gap in the
// watch, although its generation is the same.
func TestScheduleRecreated(t *testing.T) {
	t.Parallel()
	old, updated := &v1alpha1.EtcdBackupSchedule{}, &v1alpha1.EtcdBackupSchedule{}
	old.UID, old.Generation, updated.UID, updated.Generation = "a", 1, "b", 1
	isEnqueued := func(old, updated client.Object) bool {
		return specChanged().Update(event.UpdateEvent{ObjectOld: old, ObjectNew: updated})
	}
	if !isEnqueued(old, updated) {
		t.Error("a recreated schedule with the same generation is ignored")
	}
	if isEnqueued(old, old) {
		t.Error("a status update triggers a reconcile")
	}
	updated.UID, updated.Generation = "a", 2
	if !isEnqueued(old, updated) {
		t.Error("a spec change is ignored")
	}
}
