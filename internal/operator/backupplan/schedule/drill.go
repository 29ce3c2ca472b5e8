package schedule

import (
	"cmp"
	"time"
)

// Backup is one of the schedule's.
type Backup struct {
	Name    string
	Created time.Time
	// Verified says that it is complete and was verified, by whatever means.
	Verified bool
}

// NextDrill decides whether a drill is to be made now, and of which backup: the
// newest verified one is restored into a throw-away cluster in each slot.
// State is that of drills. A slot that has nothing to try stays due: the drill
// is made, once, when something is verified.
//
// Slots are a Cron or an Interval. With an Interval from when the schedule
// was created, the first drill is made as soon as there is a backup to try.
func NextDrill(spec Spec, state State, backups []Backup, now time.Time) Decision {
	_, spec.Immediate = spec.Slots.(Interval)
	d := next(spec, state, now, kind{noun: "drill", name: DrillName})
	if d.Outcome != Run {
		return d
	}
	d.Backup = newest(backups)
	if d.Backup == "" {
		d.Outcome, d.Name, d.Reason = Wait, "", ReasonNothingVerified
		d.Message = "A drill is due, and there is no verified backup of this schedule to try. It is made when there is one."
	}
	return d
}

// newest is the name of the newest verified backup; of one moment, the last by
// name, so that the order in which they are listed decides nothing.
func newest(backups []Backup) string {
	var found Backup
	for _, b := range backups {
		if b.Verified && cmp.Or(b.Created.Compare(found.Created), cmp.Compare(b.Name, found.Name)) > 0 {
			found = b
		}
	}
	return found.Name
}
