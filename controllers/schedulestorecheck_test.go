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
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
	"github.com/quorate/quorate/internal/operator/resource"
)

// A week after the last time, and not beside a backup, a Job looks through the store;
// what it tells is recorded with one write, and a backup that it misses no longer
// counts, until it is there again.
func TestScheduleChecksTheStore(t *testing.T) {
	t.Parallel()
	slot := strconv.Itoa(int(time.Now().AddDate(0, 6, 0).Month())) // far away
	s := newSchedules(t, func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Schedule, s.Spec.Retention = "0 0 1 "+slot+" *", &v1alpha1.BackupRetention{KeepLast: 2}
	})
	s.credentials()
	older, newer := s.has(time.Hour), s.has(time.Minute)
	running := s.has(0)
	s.now = time.Now().Add(8 * 24 * time.Hour)
	s.look()
	wantGone[batchv1.Job](t, s.storeCheckJob())
	s.now = time.Now().Add(-2 * time.Hour)
	s.ends(running, false)
	job := s.checksStore()
	if names := resource.StoreCheckExpected(job); strings.Join(names, " ") != newer+" "+older && strings.Join(names, " ") != older+" "+newer {
		t.Errorf("it asks for %v, want %s and %s", names, newer, older)
	}
	s.quiet()

	s.tells(backupformat.Result{Command: "list", Cleaned: 2})
	before := s.writes.Load()
	read := s.says(v1alpha1.ConditionStoreChecked, metav1.ConditionTrue, "StoreChecked", "2 objects and uploads")
	if n := s.writes.Load() - before; n != 1 {
		t.Errorf("a look that finds nothing amiss costs %d writes", n)
	}
	if at := read.Status.LastStoreCheckTime; at == nil || !at.Time.Equal(job.CreationTimestamp.Time) {
		t.Errorf("it was last checked at %v, want %v", at, job.CreationTimestamp)
	}
	s.quiet()

	// The next Job misses the newer one.
	job = s.again(job)
	place := 0
	if resource.StoreCheckExpected(job)[0] != newer {
		place = 1
	}
	s.tells(backupformat.Result{Command: "list", Missing: []int{place}})
	s.says(v1alpha1.ConditionStoreChecked, metav1.ConditionFalse, "MissingInStore", newer)
	wantCondition(t, s.read().Status.Conditions, v1alpha1.ConditionHealthy, metav1.ConditionFalse, string(reason.BackupMissing), newer)

	b := s.backupNow(newer)
	wantCondition(t, b.Status.Conditions, v1alpha1.ConditionAvailable, metav1.ConditionFalse, "MissingInStore", "Bring the data back")
	wantCondition(t, b.Status.Conditions, v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "")
	s.quiet()
	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention.KeepLast = 1 })
	s.look()
	s.want(older, newer, running)

	// It comes back, and takes its place.
	job = s.again(job)
	s.tells(backupformat.Result{Command: "list"})
	s.says(v1alpha1.ConditionStoreChecked, metav1.ConditionTrue, "StoreChecked", "")
	wantCondition(t, s.backupNow(newer).Status.Conditions, v1alpha1.ConditionAvailable, metav1.ConditionTrue, "InStore", "again")
	s.want(newer, running)

	job = s.again(job)
	s.tells(backupformat.Result{Command: "list", Reason: backupformat.Unreachable, Message: "nothing answers there"})
	s.says(v1alpha1.ConditionStoreChecked, metav1.ConditionFalse, "StoreCheckFailed", "nothing answers there")
	s.quiet()

	// Where the Job of the last time is still there, it goes first.
	situation := &act.ScheduleSituation{Schedule: s.read(), StoreCheck: job}
	if err := s.Actor.Schedule(t.Context(), situation, series.Decision{Action: series.CheckStore}); !errors.Is(err, act.ErrNotYet) {
		t.Errorf("beside the Job of the last time: %v", err)
	}
	wantGone[batchv1.Job](t, s.storeCheckJob())
}

func (s *schedules) storeCheckJob() client.ObjectKey {
	return keyIn(s.c, resource.StoreCheckJobName(s.s.Name))
}

// has is a backup of the schedule that was begun a while ago, and is complete.
func (s *schedules) has(ago time.Duration) string {
	s.t.Helper()
	name := schedule.Name(s.s.Name, time.Now().AddDate(-1, 0, 0).Add(-ago))
	b := resource.ScheduledBackup(s.s, name)
	create(s.t, b)
	if ago > 0 {
		s.now = time.Now().Add(-ago)
		s.ends(name, true)
	}
	return name
}

// checksStore lets the controller begin to look through the store, in more than a week. A
// Job's own time is the API server's: so that is the time afterwards.
func (s *schedules) checksStore() *batchv1.Job {
	s.t.Helper()
	s.now = time.Now().Add(8 * 24 * time.Hour)
	s.look()
	s.now = time.Now()
	return getAs[batchv1.Job](s.t, s.storeCheckJob())
}

// again does so once the Job of the last time is gone, which was a while ago.
func (s *schedules) again(last *batchv1.Job) *batchv1.Job {
	s.t.Helper()
	remove(s.t, last, client.PropagationPolicy(metav1.DeletePropagationBackground))
	read := s.read()
	before := metav1.NewTime(read.Status.LastStoreCheckTime.Add(-time.Hour))
	read.Status.LastStoreCheckTime = &before
	updateStatus(s.t, read)
	return s.checksStore()
}

// tells has the Job end with a last word.
func (s *schedules) tells(r backupformat.Result) {
	s.t.Helper()
	endJob(s.t, s.storeCheckJob(), r.Reason == "", r)
}
