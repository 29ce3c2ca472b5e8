package timetable

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/reason"
)

const (
	// maxMissed bounds the count of missed slots.
	maxMissed = 100
	// maxRequeueAfter limits the time between decisions, because the clock may be changed in the meantime.
	maxRequeueAfter = time.Hour
)

// zeroUnitTrimmer shortens a formatted duration, such as 10m0s to 10m.
var zeroUnitTrimmer = strings.NewReplacer("h0m0s", "h", "m0s", "m")

// Next decides whether a backup starts now.
func Next(spec Spec, state State, now time.Time) Decision {
	return decideRun(spec, state, now, runKind{noun: "backup", nameForSlot: Name})
}

// runKind holds the differences between scheduling backups and scheduling drills.
type runKind struct {
	noun        string
	nameForSlot func(schedule string, slot time.Time) string
}

func decideRun(spec Spec, state State, now time.Time, k runKind) Decision {
	if spec.Suspended {
		return Decision{Outcome: Wait, Reason: reason.Suspended,
			Message: fmt.Sprintf("The schedule is suspended, so no %s is made.", k.noun)}
	}
	d := spec.findDueSlot(state, now)
	d.NextRun = spec.nextRun(state, now)
	d.RequeueAfter = min(max(d.NextRun.Sub(now), time.Second), maxRequeueAfter)
	slot, nextRun := spec.formatTime(d.Slot), spec.formatTime(d.NextRun)
	switch {
	case d.Reason == reason.Missed:
		d.Slot = time.Time{}
		d.Message = fmt.Sprintf("The %s of %s was missed: it could not begin within startingDeadline %s. The next one begins at %s.",
			k.noun, slot, zeroUnitTrimmer.Replace(spec.StartingDeadline.String()), nextRun)
	case d.Reason == reason.Scheduled:
		d.Message = fmt.Sprintf("The next %s begins at %s.", k.noun, nextRun)
	case len(state.Running) > 0:
		d.Outcome, d.Reason = Wait, reason.StillRunning
		d.Message = fmt.Sprintf("The %s of %s is due and begins when %s has ended: one is made at a time.", k.noun, slot, describeRunning(state.Running))
	case d.Reason == reason.FirstRun:
		d.Message = fmt.Sprintf("The first %s is made at once.", k.noun)
	case d.Missed > 0:
		d.Reason = reason.CaughtUp
		d.Message = fmt.Sprintf("The %s of %s is due. It also stands for %s.", k.noun, slot, describeMissed(d.Missed))
	default:
		d.Message = fmt.Sprintf("The %s of %s is due.", k.noun, slot)
	}
	if d.Outcome == Run {
		d.Name = k.nameForSlot(spec.Schedule, d.Slot)
	}
	return d
}

// findDueSlot returns a decision for the newest slot that is due. No due slot has run yet: due slots are after the
// lower bound, and a started slot can be after that bound only if it is in the future.
func (s Spec) findDueSlot(state State, now time.Time) Decision {
	offset := Offset(s.UID, s.Jitter)
	lowerBound := state.slotLowerBound(now, offset)
	slot, found := latestSlot(s.Slots, lowerBound, now.Add(-offset))
	pastDeadline := found && s.StartingDeadline > 0 && now.Sub(slot.Add(offset)) > s.StartingDeadline
	switch {
	case found && !pastDeadline:
		return Decision{Outcome: Run, Reason: reason.Due, Slot: slot, Missed: s.countMissed(lowerBound, slot)}
	case s.Immediate && len(state.StartedSlots) == 0:
		return Decision{Outcome: Run, Reason: reason.FirstRun, Slot: truncateToMinute(state.Created)}
	case pastDeadline:
		return Decision{Outcome: Wait, Reason: reason.Missed, Slot: slot}
	default:
		return Decision{Outcome: Wait, Reason: reason.Scheduled}
	}
}

func (s Spec) countMissed(lowerBound, slot time.Time) (n int) {
	for t := s.Slots.Next(lowerBound); t.Before(slot) && n < maxMissed; t = s.Slots.Next(t) {
		n++
	}
	return n
}

// nextRun returns the start time of the first slot that is neither due nor started.
func (s Spec) nextRun(state State, now time.Time) time.Time {
	offset := Offset(s.UID, s.Jitter)
	after := now.Add(-offset)
	if lowerBound := state.slotLowerBound(now, offset); lowerBound.After(after) {
		after = lowerBound
	}
	slot := s.Slots.Next(after)
	for state.hasStarted(slot) {
		slot = s.Slots.Next(slot)
	}
	return slot.Add(offset)
}

func (s Spec) formatTime(t time.Time) string {
	const layout = "2006-01-02 15:04 MST"
	if t.Second() != 0 {
		return t.In(s.Slots.Zone()).Format("2006-01-02 15:04:05 MST")
	}
	return t.In(s.Slots.Zone()).Format(layout)
}

func describeMissed(missed int) string {
	switch {
	case missed >= maxMissed:
		return fmt.Sprintf("%d or more earlier ones, which were missed", maxMissed)
	case missed == 1:
		return "an earlier one, which was missed"
	default:
		return fmt.Sprintf("%d earlier ones, which were missed", missed)
	}
}

func describeRunning(names []string) string {
	first := slices.Min(names)
	if len(names) == 1 {
		return first
	}
	return fmt.Sprintf("%s and %d more", first, len(names)-1)
}
