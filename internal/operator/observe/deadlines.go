package observe

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// NextDeadline returns when time alone next changes the observation of a steady cluster, or zero for never. That
// includes the time at which its Secrets must be read again.
func (o *Observer) NextDeadline(c *v1alpha1.EtcdCluster, res *Result) time.Time {
	next := earliest(res.NextCheck, res.NextPVCExpiry, res.nextWitnessAt, res.Backups.OverdueAt, o.Secrets.nextExpiry(SecretsOf(c)))
	if spec := c.Spec.Maintenance.Defragmentation; spec.Policy != v1alpha1.DefragmentWhenFull && !res.Desired.Defragmentation.AllowedNow {
		if slots, err := timetable.Parse(spec.Schedule, spec.TimeZone); err == nil {
			next = earliest(next, slots.Next(o.Now()))
		}
	}
	return next
}

// earliest returns the earliest time that is not zero, or zero if there is none.
func earliest(times ...time.Time) (first time.Time) {
	for _, t := range times {
		if first.IsZero() || !t.IsZero() && t.Before(first) {
			first = t
		}
	}
	return first
}
