package timetable

import (
	"fmt"
	"time"
)

// Interval implements Slots with a fixed period. Drills use it.
type Interval struct {
	period time.Duration
	first  time.Time
}

// NewInterval returns an Interval whose first slot is first, truncated to the minute. The period must be a positive
// whole number of minutes. As with Parse, an error starts with the name of the field.
func NewInterval(period time.Duration, first time.Time) (Interval, error) {
	if period < time.Minute || period%time.Minute != 0 {
		return Interval{}, fmt.Errorf("interval %q: it takes whole minutes, at least one", period)
	}
	return Interval{period, truncateToMinute(first)}, nil
}

// Next returns the first slot after the given time, in UTC.
func (i Interval) Next(after time.Time) time.Time {
	if after.Before(i.first) {
		return i.first
	}
	return i.first.Add((after.Sub(i.first)/i.period + 1) * i.period)
}

// Zone returns UTC.
func (i Interval) Zone() *time.Location { return time.UTC }

func (i Interval) String() string {
	return "every " + i.period.String() + " from " + i.first.Format(time.RFC3339)
}

func truncateToMinute(t time.Time) time.Time { return t.UTC().Truncate(time.Minute) }
