package timetable

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/reason"
)

// simulation models an EtcdBackupSchedule and an operator that performs the decisions of Next.
type simulation struct {
	t            *testing.T
	spec         Spec
	observedSpec ObservedSpec
	now          time.Time
	// created is the creation time of the schedule.
	created time.Time
	// backups lists the existing backups in the order in which they started.
	backups []backup
	// lastSlotInStatus is the newest slot that the status records.
	lastSlotInStatus time.Time
	backupDuration   time.Duration
	lastMessage      string
}

type backup struct {
	name    string
	slot    time.Time
	endTime time.Time
	done    bool
}

// advanceTo advances the time, and completes the backups that finish by then.
func (s *simulation) advanceTo(now time.Time) {
	s.now = now
	for i, b := range s.backups {
		s.backups[i].done = b.done || !b.endTime.After(now)
	}
}

func (s *simulation) state() State {
	state := State{Created: s.created, EffectiveSince: s.observedSpec.Since}
	for _, b := range s.backups {
		state.StartedSlots = append(state.StartedSlots, b.slot)
		if !b.done {
			state.Running = append(state.Running, b.name)
		}
	}
	if !s.lastSlotInStatus.IsZero() {
		state.StartedSlots = append(state.StartedSlots, s.lastSlotInStatus)
	}
	return state
}

// decide calls Next. It verifies that the decision depends neither on the order of the started slots nor, unless a run
// is about to be due, on one more second passing.
func (s *simulation) decide() Decision {
	s.t.Helper()
	s.observedSpec = s.observedSpec.Update(s.spec.Slots, s.spec.Suspended, s.now)
	state := s.state()
	d := Next(s.spec, state, s.now)
	slices.Reverse(state.StartedSlots)
	later := s.now
	if d.NextRun.Sub(s.now) > time.Second && d.Outcome == Wait {
		later = later.Add(time.Second)
	}
	if repeated := Next(s.spec, state, later); repeated.Message != d.Message || repeated.Name != d.Name || !repeated.NextRun.Equal(d.NextRun) {
		s.t.Fatalf("at %v: %+v\na second later: %+v", s.now, d, repeated)
	}
	s.requireValidDecision(d)
	return d
}

func (s *simulation) requireValidDecision(d Decision) {
	s.t.Helper()
	dueTime := d.Slot.Add(Offset(s.spec.UID, s.spec.Jitter))
	switch {
	case d.Reason == "" || d.Message == "" || (d.Outcome == Run) != (d.Name != ""):
		s.t.Fatalf("incomplete: %+v", d)
	case d.Reason == reason.Suspended:
		return
	case !d.NextRun.After(s.now) || d.RequeueAfter <= 0 || d.RequeueAfter > maxRequeueAfter:
		s.t.Fatalf("at %v the next reconcile is not scheduled in time: %+v", s.now, d)
	case d.Outcome == Run && len(d.Name) > MaxNameLength:
		s.t.Fatalf("the name is too long: %+v", d)
	case d.Outcome == Run && d.Reason != reason.FirstRun && dueTime.After(s.now):
		s.t.Fatalf("the run starts too early, at %v: %+v", s.now, d)
	case d.Outcome == Run && d.Reason != reason.FirstRun && s.spec.StartingDeadline > 0 && s.now.Sub(dueTime) > s.spec.StartingDeadline:
		s.t.Fatalf("the run starts too late, at %v: %+v", s.now, d)
	}
}

// createBackup performs a decision to run. It fails the test if the backup already exists.
func (s *simulation) createBackup(d Decision) {
	s.lastSlotInStatus = d.Slot
	if slices.ContainsFunc(s.backups, func(b backup) bool { return b.name == d.Name }) {
		s.t.Fatalf("%s is made twice", d.Name)
	}
	slot, ok := SlotOf(s.spec.Schedule, d.Name)
	if !ok || !slot.Equal(truncateToMinute(d.Slot)) {
		s.t.Fatalf("the slot of %s is %v, not %v", d.Name, slot, d.Slot)
	}
	s.backups = append(s.backups, backup{name: d.Name, slot: slot, endTime: s.now.Add(s.backupDuration)})
}

// runUntil runs the operator until the given time. It reconciles when a decision requests it or a backup finishes, and
// returns a transcript of the decisions.
func (s *simulation) runUntil(until time.Time) string {
	var out strings.Builder
	for {
		d := s.decide()
		out.WriteString(s.formatIfChanged(d))
		if d.Outcome == Run {
			s.createBackup(d)
			continue
		}
		s.sleep(d, until)
		if !s.now.Before(until) {
			return out.String()
		}
	}
}

// sleep advances the time to the requested requeue, the end of a backup or until, whichever comes first.
func (s *simulation) sleep(d Decision, until time.Time) {
	next := until
	if at := s.now.Add(d.RequeueAfter); d.RequeueAfter > 0 && at.Before(next) {
		next = at
	}
	for _, b := range s.backups {
		if !b.done && b.endTime.Before(next) {
			next = b.endTime
		}
	}
	s.advanceTo(next)
}

// setClock changes the clock. Running backups keep their remaining duration.
func (s *simulation) setClock(to time.Time) {
	for i, b := range s.backups {
		s.backups[i].endTime = b.endTime.Add(to.Sub(s.now))
	}
	s.now = to
}

// formatIfChanged formats a decision. It returns "" for a Wait that repeats the previous message.
func (s *simulation) formatIfChanged(d Decision) string {
	if d.Outcome == Wait && d.Message == s.lastMessage {
		return ""
	}
	s.lastMessage = d.Message
	name := d.Name
	if name != "" {
		name = " " + name
	}
	if d.Backup != "" {
		name += " of " + d.Backup
	}
	return fmt.Sprintf("%s %s %s%s\n    %s\n", s.now.In(s.spec.Slots.Zone()).Format("01-02 15:04:05 MST"), d.Outcome, d.Reason, name, d.Message)
}
