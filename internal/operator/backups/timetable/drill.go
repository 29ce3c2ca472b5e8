package timetable

import (
	"cmp"
	"time"

	"github.com/quorate/quorate/api/reason"
)

// Backup is a backup of the schedule that a drill may restore.
type Backup struct {
	Name    string
	Created time.Time
	// Verified is true if the backup is complete and was verified by any method.
	Verified bool
}

// NextDrill decides whether a drill starts now, and selects the newest verified backup for it. state describes the
// previous drills. If there is no verified backup, the slot stays due, and one drill runs as soon as there is one.
//
// spec.Slots is a Cron or an Interval. With an Interval that starts at the creation of the schedule, the first drill
// runs as soon as a verified backup exists.
func NextDrill(spec Spec, state State, backups []Backup, now time.Time) Decision {
	_, spec.Immediate = spec.Slots.(Interval)
	d := decideRun(spec, state, now, runKind{noun: "drill", nameForSlot: DrillName})
	if d.Outcome != Run {
		return d
	}
	return withDrillBackup(d, backups)
}

// ExtraDrill starts a drill outside the slots, for a cause that is a sentence. Its slot is the current minute, or a later one if
// that is needed for a new name.
func ExtraDrill(spec Spec, state State, backups []Backup, cause string, now time.Time) Decision {
	slot := truncateToMinute(now)
	for _, started := range state.StartedSlots {
		if !started.Before(slot) && started.Before(now.Add(MaxClockSkew)) {
			slot = truncateToMinute(started).Add(time.Minute)
		}
	}

	return withDrillBackup(Decision{
		Outcome: Run, Reason: reason.Due, Slot: slot, Name: DrillName(spec.Schedule, slot), NextRun: spec.nextRun(state, now), Message: cause,
	}, backups)
}

// withDrillBackup completes the decision to run a drill, or turns it into a wait if there is no verified backup.
func withDrillBackup(d Decision, backups []Backup) Decision {
	d.Backup = findNewestVerified(backups)
	if d.Backup == "" {
		d.Outcome, d.Name, d.Reason = Wait, "", reason.NothingVerified
		d.Message = "A drill is due, and there is no verified backup of this schedule to try. It is made when there is one."
	}
	return d
}

// HasVerified reports whether there is a backup for a drill.
func HasVerified(backups []Backup) bool { return findNewestVerified(backups) != "" }

// findNewestVerified returns the name of the newest verified backup, or "". Ties are broken by name, so that the input
// order has no effect.
func findNewestVerified(backups []Backup) string {
	var found Backup
	for _, b := range backups {
		if b.Verified && cmp.Or(b.Created.Compare(found.Created), cmp.Compare(b.Name, found.Name)) > 0 {
			found = b
		}
	}
	return found.Name
}
