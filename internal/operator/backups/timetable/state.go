package timetable

import (
	"slices"
	"time"
)

// Spec is the desired schedule of backups or drills.
type Spec struct {
	// Schedule and UID are the name and the UID of the EtcdBackupSchedule.
	Schedule, UID string
	Slots         Slots
	Suspended     bool
	// Immediate starts the first run without waiting for a slot, if no run was ever started.
	Immediate bool
	// Jitter is the period over which schedules with the same slots are spread.
	Jitter time.Duration
	// StartingDeadline is how late a slot may start. Zero means no limit.
	StartingDeadline time.Duration
}

// State is the history of a schedule's runs.
type State struct {
	// Created is the creation time of the schedule, by the API server's clock.
	Created time.Time
	// EffectiveSince is when the current slots took effect. See ObservedSpec.
	EffectiveSince time.Time
	// StartedSlots lists the slots for which a run was started, in any order: those of all existing backups (see
	// SlotOf), and the newest one that the status records.
	StartedSlots []time.Time
	// Running names the runs that are in progress.
	Running []string
}

// MaxClockSkew is the tolerated difference between two clocks. A timestamp that is further in the future came from a
// wrong clock, and does not delay any slot.
const MaxClockSkew = 10 * time.Minute

func (s State) hasStarted(slot time.Time) bool {
	return slices.ContainsFunc(s.StartedSlots, func(t time.Time) bool { return t.Equal(slot) })
}

// slotLowerBound returns the time after which a slot can be due. If the history is unreliable, for example because the
// clock was ahead and was set back, the bound is shortly before the current slot.
func (s State) slotLowerBound(now time.Time, offset time.Duration) time.Time {
	var bound time.Time
	historyUnreliable := s.Created.IsZero()
	for _, t := range append([]time.Time{s.Created, s.EffectiveSince}, s.StartedSlots...) {
		switch {
		case t.After(now.Add(MaxClockSkew)):
			historyUnreliable = true
		case t.After(bound):
			bound = t
		}
	}
	if fallback := now.Add(-offset - MaxClockSkew); historyUnreliable && fallback.After(bound) {
		return fallback
	}
	return bound
}

// ObservedSpec is stored in the status, so that a resumed or changed schedule does not catch up on earlier slots. For
// example, changing 03:00 to 09:00 at ten o'clock must not start a backup at ten.
type ObservedSpec struct {
	Slots     string
	Suspended bool
	// Since is the time of the last change, or zero if nothing has changed since the schedule was created.
	Since time.Time
}

// Update returns the ObservedSpec for the current settings, and sets Since to now if they have changed. The zero
// ObservedSpec stands for a new schedule.
func (s ObservedSpec) Update(slots Slots, suspended bool, now time.Time) ObservedSpec {
	updated := ObservedSpec{Slots: slots.String(), Suspended: suspended, Since: s.Since}
	if s.Slots != "" && updated != s {
		updated.Since = now
	}
	return updated
}
