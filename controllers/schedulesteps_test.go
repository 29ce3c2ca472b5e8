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
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
)

// What is decided on a cache that is behind is not done: here a person has just
// deleted the newest backup, and retention would delete the last one.
func TestScheduleConfirms(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, nil)
	names := []string{s.run(true), s.run(true)}
	past := &v1alpha1.EtcdBackupList{}
	listInto(t, past, client.InNamespace(s.c.Namespace))
	behind := lagging{apiServer, func(o any) {
		if list, ok := o.(*v1alpha1.EtcdBackupList); ok {
			past.DeepCopyInto(list)
		}
	}}
	remove(t, s.backupNow(names[1]))
	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	s.Observer.Cached = behind
	for range 3 {
		reconcileOnce(t, s.controller, s.s)
	}
	s.want(names[0])
	// Neither is one made that the cache does not show yet.
	s.Observer.Cached = apiServer
	name := schedule.Name("often", s.turn())
	s.Observer.Cached = behind
	for range 3 {
		reconcileOnce(t, s.controller, s.s)
	}
	s.want(names[0], name)
	s.quiet()
}

// Each write in turn is not sent, or sent with its reply lost: in the end there is
// what there would be, and nothing was made twice.
func TestScheduleInterrupted(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 2}
	})
	s.look()
	var kept []string
	for n := range 6 {
		s.harm(n/2+1, n%2 == 1) // the backup, the status; from the third on: the deletion comes first
		name := schedule.Name("often", s.turn())
		s.insist()
		s.ends(name, true)
		s.insist()
		s.before, s.after = nil, nil
		s.look()
		kept = append(kept, name)
		kept = kept[max(0, len(kept)-2):]
		s.want(kept...)
		s.quiet()
	}
	if s.harmed != 6 {
		t.Errorf("%d writes were harmed", s.harmed)
	}
}

// harm has the nth write from now on fail: it is not sent, or its reply is lost.
func (s *schedules) harm(nth int, sent bool) {
	fail := func(string, runtime.Object) error {
		if nth--; nth == 0 {
			s.harmed++
			return errors.New("harmed by the test")
		}
		return nil
	}
	if sent {
		s.after = fail
	} else {
		s.before = fail
	}
}

// insist looks again after errors.
func (s *schedules) insist() {
	s.t.Helper()
	for range 6 {
		if _, err := s.pass(); err != nil && !strings.Contains(err.Error(), "harmed by the test") {
			s.t.Fatal(err)
		}
	}
}

// A step that was taken already does nothing, and a backup that has changed since it
// was observed is not deleted.
func TestScheduleActs(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, nil)
	makes := series.Decision{Action: series.Make, Backup: "often-202611280300"}
	situation := &act.ScheduleSituation{Schedule: s.read()}
	for range 2 {
		if err := s.Actor.Schedule(t.Context(), situation, makes); err != nil {
			t.Fatal(err)
		}
	}
	s.want(makes.Backup)
	deletes := series.Decision{Action: series.Delete, Backup: makes.Backup}
	if err := s.Actor.Schedule(t.Context(), situation, deletes); !errors.Is(err, act.ErrNotYet) {
		t.Errorf("one that nobody observed: %v", err)
	}
	seen := s.backupNow(makes.Backup)
	situation.Backups = map[string]*v1alpha1.EtcdBackup{seen.Name: seen.DeepCopy()}
	s.ends(makes.Backup, true)
	if err := s.Actor.Schedule(t.Context(), situation, deletes); !apierrors.IsConflict(err) {
		t.Errorf("one that has become complete meanwhile: %v", err)
	}
	s.want(makes.Backup)
	get(t, client.ObjectKeyFromObject(seen), situation.Backups[seen.Name])
	for range 2 {
		if err := s.Actor.Schedule(t.Context(), situation, deletes); err != nil {
			t.Fatal(err)
		}
	}
	s.want()
}

// What a pass made and could not tell, because it was interrupted, the next one tells.
func TestScheduleTellsWhatWasMade(t *testing.T) {
	t.Parallel()
	for name, harm := range map[string]int{"its creation has no reply": 1, "its status is not written": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSchedules(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Immediate = true })
			s.harm(harm, harm == 1)
			s.insist()
			s.before, s.after = nil, nil
			slot := s.read().CreationTimestamp.UTC().Truncate(60e9)
			first := schedule.Name("often", slot)
			s.want(first)
			if st := s.look().Status; st.LastBackup != first || st.LastScheduleTime == nil || !st.LastScheduleTime.Time.Equal(slot) {
				t.Errorf("the status is %+v, want %s as the last backup", st, first)
			}
			s.quiet()
			// Whoever deletes it does not make the schedule forget that it was made.
			remove(t, s.backupNow(first))
			if st := s.look().Status; st.LastBackup != first {
				t.Errorf("it forgets the last backup: %+v", st)
			}
			s.want()
		})
	}
}
