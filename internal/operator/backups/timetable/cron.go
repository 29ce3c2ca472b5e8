package timetable

import (
	"time"

	"github.com/robfig/cron/v3"
)

// Slots is a sequence of scheduled times. Each slot is a whole minute.
type Slots interface {
	// Next returns the first slot after the given time, in UTC. Such a slot always exists.
	Next(after time.Time) time.Time
	// Zone returns the time zone in which slots are shown to the user.
	Zone() *time.Location
	// String returns equal strings for equal schedules.
	String() string
}

// Cron is a cron expression in a time zone. Create it with Parse.
//
// When the wall clock moves forward, all skipped times become one slot at the end of the gap. When it moves back, a
// repeated time runs only at its first occurrence. So a nightly backup runs exactly once every night. An expression
// that matches every hour follows elapsed time instead: it also runs in the repeated hour, and does not catch up on
// the skipped one.
type Cron struct {
	expression string
	spec       cron.SpecSchedule
	zone       *time.Location
}

// Zone returns the time zone of the expression.
func (c *Cron) Zone() *time.Location { return c.zone }

func (c *Cron) String() string { return c.expression + " " + c.zone.String() }

// Next returns the first slot after the given time, in UTC.
//
// It searches one period of constant UTC offset at a time, because robfig/cron advances in whole hours and misses
// entire days when the clock moves forward by half an hour.
func (c *Cron) Next(after time.Time) time.Time {
	for cursor := after; ; {
		start, end := cursor.In(c.zone).ZoneBounds()
		offset := c.utcOffset(cursor)
		slot := c.nextAtFixedOffset(offset, after)
		if !start.IsZero() && !c.matchesEveryHour() {
			// Until repeatEnd, the wall clock repeats times that it has already shown.
			repeatEnd := start.Add(c.utcOffset(start.Add(-1)) - offset)
			if slot.Before(repeatEnd) {
				slot = c.nextAtFixedOffset(offset, repeatEnd.Add(-1))
			}
		}
		if end.IsZero() || slot.Before(end) {
			return slot.UTC()
		}
		gap := c.utcOffset(end) - offset
		if !c.matchesEveryHour() && slot.Before(end.Add(gap)) {
			return end.UTC()
		}
		cursor, after = end, end.Add(-1)
	}
}

func (c *Cron) utcOffset(t time.Time) time.Duration {
	_, seconds := t.In(c.zone).Zone()
	return time.Duration(seconds) * time.Second
}

// nextAtFixedOffset returns the first slot after the given time, assuming a constant UTC offset. It returns zero if
// there is no slot within nine years, which is longer than the longest gap between leap days.
func (c *Cron) nextAtFixedOffset(offset time.Duration, after time.Time) time.Time {
	spec := c.spec
	spec.Location = time.FixedZone("", int(offset/time.Second))
	slot := spec.Next(after)
	if slot.IsZero() {
		// robfig/cron searches only five years ahead.
		slot = spec.Next(after.AddDate(4, 0, 0))
	}
	return slot
}

func (c *Cron) matchesEveryHour() bool {
	const allHours = 1<<24 - 1
	return c.spec.Hour&allHours == allHours
}

// latestSlot returns the newest slot in the range (after, until]. It uses binary search, because the range may contain
// years of one-minute slots.
func latestSlot(slots Slots, after, until time.Time) (slot time.Time, found bool) {
	if slots.Next(after).After(until) {
		return time.Time{}, false
	}
	for until.Sub(after) > time.Second {
		middle := after.Add(until.Sub(after) / 2)
		if slots.Next(middle).After(until) {
			until = middle
		} else {
			after = middle
		}
	}
	return slots.Next(after), true
}
