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
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
)

// Backups are made at their times, one at a time, as the template says; between them
// nothing is written.
func TestScheduleRuns(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, nil)
	read := s.says(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "The next backup begins at")
	wantCondition(t, read.Status.Conditions, v1alpha1.ConditionHealthy, metav1.ConditionUnknown, string(reason.NoBackup), "")
	s.want()
	s.quiet()
	s.now = s.now.Truncate(time.Hour).Add(time.Hour - time.Second)
	s.quiet()
	if result, _ := s.pass(); result.RequeueAfter != time.Second {
		t.Errorf("a second before its time it looks again after %s", result.RequeueAfter)
	}

	slot := s.turn()
	first := schedule.Name("often", slot)
	s.wantWrites(t, 2, "a run, with its backup and the status,", func() { read = s.look() })
	s.want(first)
	if st := read.Status; st.LastBackup != first || !st.LastScheduleTime.Time.Equal(slot) || !slices.Equal(st.Active, []string{first}) ||
		!st.NextScheduleTime.Time.Equal(slot.Add(time.Hour)) || st.Operator != s.Observer.Self {
		t.Errorf("the status is %+v", st)
	}
	b := s.backupNow(first)
	if b.Labels[v1alpha1.LabelSchedule] != "often" || len(b.OwnerReferences) != 0 || b.Spec.ClusterName != s.c.Name ||
		b.Spec.Store != s.s.Spec.Template.Store || b.Spec.Verification != v1alpha1.VerificationRestore || b.Spec.DeletionPolicy != v1alpha1.DeletionRetain {
		t.Errorf("it made %+v", b)
	}

	// The next one waits for it, and is made when it has ended.
	second := schedule.Name("often", s.turn())
	s.says(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "StillRunning", first)
	s.want(first)
	s.quiet()
	s.ends(first, true)
	read = s.says(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "")
	s.want(first, second)
	if read.Status.LastSuccessfulTime == nil {
		t.Error("the success of the first is not told")
	}
	wantCondition(t, read.Status.Conditions, v1alpha1.ConditionHealthy, metav1.ConditionTrue, string(reason.BackupRecent), first)
	s.ends(second, false)
	s.says(v1alpha1.ConditionHealthy, metav1.ConditionFalse, string(reason.BackupFailed), "The store is full")
	s.quiet()
}

// What was missed while nobody looked is made once, and a person who deletes a backup
// does not get it back.
func TestScheduleMissed(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, nil)
	s.look()
	for range 5 {
		s.turn()
	}
	name := schedule.Name("often", s.now)
	s.now = s.now.Add(10 * time.Minute)
	s.look()
	s.want(name)
	remove(t, s.backupNow(name))
	s.look()
	s.want()
}

// The first one is made at once, but not before there is a cluster to back up.
func TestScheduleImmediate(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Immediate = true })
	read := s.says(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "")
	first := schedule.Name("often", read.CreationTimestamp.Time)
	s.want(first)
	s.ends(first, true)
	s.look()
	s.want(first)

	unformed := newCluster(t, nil)
	o := newOperator("system/a")
	unformed = o.settle(t, unformed)
	other := &schedules{formed: &formed{t: t, operator: o, c: unformed}, s: scheduleOf(unformed), now: time.Now(), controller: &EtcdBackupScheduleReconciler{o.Operator}}
	other.s.Spec.Immediate = true
	create(t, other.s)
	other.says(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "ClusterNotReady", "is not formed yet")
	other.want()
	other.quiet()
}

// While it is suspended nothing is made; resumed it makes up for nothing.
func TestScheduleSuspended(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Suspend = true })
	s.turn()
	read := s.says(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "Suspended", "Set it to false")
	if read.Status.NextScheduleTime != nil {
		t.Errorf("it names a next one: %s", read.Status.NextScheduleTime)
	}
	s.turn()
	s.now = s.now.Add(time.Minute)
	s.look()
	s.quiet()
	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Suspend = false })
	s.says(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "")
	s.want()
	name := schedule.Name("often", s.turn())
	s.look()
	s.want(name)
}

// Retention deletes what no rule keeps, one in each pass, and never the last verified
// one; what does not bear the label is none of its business.
func TestScheduleRetention(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, nil)
	var names []string
	for range 4 {
		names = append(names, s.run(true))
	}
	byHand := &v1alpha1.EtcdBackup{}
	byHand.Namespace, byHand.Name = s.c.Namespace, "by-hand"
	byHand.Spec.ClusterName, byHand.Spec.Store = s.c.Name, s.s.Spec.Template.Store
	create(t, byHand)
	s.want(append([]string{"by-hand"}, names...)...)
	s.change(func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 2, KeepFailed: 1}
	})
	reconcileOnce(t, s.controller, s.s)
	s.want(append([]string{"by-hand"}, names[1:]...)...)
	read := s.look()
	s.want(append([]string{"by-hand"}, names[2:]...)...)
	s.quiet()
	if read.Status.LastSuccessfulTime == nil || read.Status.LastBackup != names[3] {
		t.Errorf("what was deleted is forgotten: %+v", read.Status)
	}
	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention.KeepLast = 1 })
	s.look()
	verified := names[3]
	var failed string
	for range 3 {
		failed = s.run(false)
	}
	s.want("by-hand", verified, failed)
}

// What cannot be used says so with the field and the fix, and holds from when it is
// fixed.
func TestScheduleMalformed(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.TimeZone = "Europe/Berlinn" })
	s.says(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "BadSchedule", `spec.timeZone "Europe/Berlinn": there is no such time zone`)
	s.turn()
	s.quiet()
	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.TimeZone, s.Spec.Schedule = "", "0 0 31 2 *" })
	s.says(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "BadSchedule", `spec.schedule "0 0 31 2 *": it never comes true`)
	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Schedule = "0 * * * *" })
	s.now = s.now.Add(time.Minute)
	s.says(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "")
	s.want()
}

// A schedule that is deleted leaves its backups, and one whose cluster is gone makes
// and deletes none.
func TestScheduleGone(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, nil)
	names := []string{s.run(true), s.run(true)}
	remove(t, fresh(t, s.c))
	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	s.turn()
	read := s.says(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "ClusterNotFound", `no EtcdCluster "demo"`)
	s.want(names...)
	s.quiet()
	remove(t, read)
	reconcileOnce(t, s.controller, s.s)
	wantGone[v1alpha1.EtcdBackupSchedule](t, client.ObjectKeyFromObject(read))
	s.want(names...)
}

// Another operator's schedule is left alone.
func TestScheduleOfAnotherOperator(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Immediate = true })
	other := newOperator("system/b")
	other.wantWrites(t, 0, "the other operator", func() { reconcileOnce(t, &EtcdBackupScheduleReconciler{other.Operator}, s.s) })
	s.want()
}

// One that was deleted and made again while the operator did not watch is another,
// though its generation is the same.
func TestScheduleMadeAgain(t *testing.T) {
	t.Parallel()
	old, now := &v1alpha1.EtcdBackupSchedule{}, &v1alpha1.EtcdBackupSchedule{}
	old.UID, old.Generation, now.UID, now.Generation = "a", 1, "b", 1
	passes := func(old, now client.Object) bool {
		return specChange().Update(event.UpdateEvent{ObjectOld: old, ObjectNew: now})
	}
	if !passes(old, now) {
		t.Error("another of the same name and generation is passed over")
	}
	if passes(old, old) {
		t.Error("a status wakes us")
	}
	now.UID, now.Generation = "a", 2
	if !passes(old, now) {
		t.Error("another spec is passed over")
	}
}
