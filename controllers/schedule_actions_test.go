//go:build envtest

package controllers

import (
	"errors"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/schedule"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// TestScheduleConfirms verifies that a decision based on a stale cache is not carried out. A user has just deleted the
// newest backup, and retention would delete the only remaining one.
func TestScheduleConfirms(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, nil)
	names := []string{s.runBackup(true), s.runBackup(true)}
	staleList := &v1alpha1.EtcdBackupList{}
	listInto(t, staleList, client.InNamespace(s.cluster.Namespace))
	staleCache := staleClient{apiServer, func(o any) {
		if list, ok := o.(*v1alpha1.EtcdBackupList); ok {
			staleList.DeepCopyInto(list)
		}
	}}
	remove(t, s.getBackup(names[1]))
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	s.Observer.Cached = staleCache
	for range 3 {
		reconcileOnce(t, s.controller, s.schedule)
	}
	s.wantBackups(names[0])
	s.wantMarked()
	// A backup that the cache does not show yet is not created again.
	s.Observer.Cached = apiServer
	name := timetable.Name("often", s.advanceToNextRun())
	s.Observer.Cached = staleCache
	for range 3 {
		reconcileOnce(t, s.controller, s.schedule)
	}
	s.wantBackups(names[0], name)
	s.wantSteadyState()
}

// TestScheduleInterrupted verifies that the result is the same, and no backup is created twice, if any one write fails
// or loses its response.
func TestScheduleInterrupted(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 2}
	})
	s.settleSchedule()
	// An unmarked backup counts only if it was created near its slot, so the API server must follow the test's clock.
	reader := staleClient{apiServer, func(o any) {
		if list, ok := o.(*v1alpha1.EtcdBackupList); ok {
			for i := range list.Items {
				list.Items[i].CreationTimestamp.Time, _ = timetable.SlotOf("often", list.Items[i].Name)
			}
		}
	}}
	s.Observer.Cached, s.Observer.Live = reader, reader
	var wantNames []string
	for n := range 6 {
		s.failNthWrite(n/2+1, n%2 == 1) // The writes are: backup, mark, status.
		name := timetable.Name("often", s.advanceToNextRun())
		s.reconcileWithRetries()
		s.finishBackup(name, true)
		s.reconcileWithRetries()
		s.beforeWrite, s.afterWrite = nil, nil
		s.settleSchedule()
		wantNames = append(wantNames, name)
		s.wantBackups(wantNames...)
		s.wantMarked(wantNames[:max(0, len(wantNames)-2)]...)
		s.wantSteadyState()
	}
	if s.injectedFaults != 6 {
		t.Errorf("%d faults were injected", s.injectedFaults)
	}
}

// failNthWrite makes the nth write from now fail. With loseResponse the write takes effect, and otherwise it is not sent.
func (s *scheduleFixture) failNthWrite(nth int, loseResponse bool) {
	fail := func(string, runtime.Object) error {
		if nth--; nth == 0 {
			s.injectedFaults++
			return errors.New("injected fault")
		}
		return nil
	}
	if loseResponse {
		s.afterWrite = fail
	} else {
		s.beforeWrite = fail
	}
}

// reconcileWithRetries reconciles several times and ignores injected faults.
func (s *scheduleFixture) reconcileWithRetries() {
	s.t.Helper()
	for range 6 {
		if _, err := s.reconcileSchedule(); err != nil && !strings.Contains(err.Error(), "injected fault") {
			s.t.Fatal(err)
		}
	}
}

// TestScheduleActionPreconditions verifies that schedule actions are idempotent, and that a backup is not deleted if
// it changed after the observation.
func TestScheduleActionPreconditions(t *testing.T) {
	t.Parallel()
	const name = "often-202611280300"
	s := newScheduleFixture(t, nil)
	observeFor := func(action schedule.Action) *schedule.Part {
		part := s.plan().Schedule
		part.Decision = schedule.Decision{Action: action, Backup: name}
		return part
	}
	actTwice := func(part *schedule.Part) {
		if err := errors.Join(s.act(part), s.act(part)); err != nil {
			t.Fatal(err)
		}
	}

	beforeCreation := observeFor(schedule.Delete)
	actTwice(observeFor(schedule.Make))
	s.wantBackups(name)
	if err := s.act(beforeCreation); !errors.Is(err, act.ErrNotYet) {
		t.Errorf("deleting a backup that was not observed: %v", err)
	}

	beforeCompletion := observeFor(schedule.Delete)
	s.finishBackup(name, true)
	if err := s.act(beforeCompletion); !apierrors.IsConflict(err) {
		t.Errorf("deleting a backup that completed after the observation: %v", err)
	}
	s.wantBackups(name)

	actTwice(observeFor(schedule.Delete))
	s.wantBackups()
}

// TestScheduleRecordsInterruptedRun verifies that the next reconcile records a backup in the status if the reconcile
// that created it was interrupted.
func TestScheduleRecordsInterruptedRun(t *testing.T) {
	t.Parallel()
	for name, failingWrite := range map[string]int{"the create response is lost": 1, "the mark is not written": 2, "the status is not written": 3} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Immediate = true })
			s.failNthWrite(failingWrite, failingWrite == 1)
			s.reconcileWithRetries()
			s.beforeWrite, s.afterWrite = nil, nil
			slot := s.getSchedule().CreationTimestamp.UTC().Truncate(60e9)
			first := timetable.Name("often", slot)
			s.wantBackups(first)
			if s.getBackup(first).Status.ScheduleName != "often" {
				t.Error("the backup is not marked")
			}
			if st := s.settleSchedule().Status; st.LastBackup != first || st.LastScheduleTime == nil || !st.LastScheduleTime.Time.Equal(slot) {
				t.Errorf("the status is %+v, want %s as the last backup", st, first)
			}
			s.wantSteadyState()
			// The status keeps the last backup after a user deletes it.
			remove(t, s.getBackup(first))
			if st := s.settleSchedule().Status; st.LastBackup != first {
				t.Errorf("the status lost the last backup: %+v", st)
			}
			s.wantBackups()
		})
	}
}
