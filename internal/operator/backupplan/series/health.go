package series

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/operator/backupplan/retention"
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
)

const (
	// tolerated is how many runs in a row may bring no verified backup.
	tolerated = 1
	// allowance is how long the run after those may take.
	allowance = time.Hour
	// unattended is how old the last verified backup may be where no schedule makes
	// another.
	unattended = 7 * 24 * time.Hour
)

// HealthState says how backups are.
type HealthState string

// The states.
const (
	// HealthUnknown: nothing is verified, and nothing was to be yet.
	HealthUnknown HealthState = ""
	// HealthRecent: the last backup is verified and recent.
	HealthRecent HealthState = "Recent"
	// HealthFailed: the last backup failed.
	HealthFailed HealthState = "Failed"
	// HealthMissing: the last backup was verified, and is not in the store any more.
	HealthMissing HealthState = "Missing"
	// HealthOverdue: there should be a younger one.
	HealthOverdue HealthState = "Overdue"
	// HealthDrillFailed: there is a verified one, and the last drill failed.
	HealthDrillFailed HealthState = "DrillFailed"
)

// Health is how the backups of a cluster, or of a schedule, are. Its message has
// no age and changes only when something happens.
type Health struct {
	State   HealthState
	Message string
	// Proven is when the data of the newest verified backup was read; zero when none
	// is.
	Proven time.Time
	// Last is the name of that backup.
	Last string
	// Until is when it is overdue if nothing happens; zero: never.
	Until time.Time
}

// Source is one schedule as far as health goes.
type Source struct {
	Name string
	// Idle is why it makes no backup, such as "is suspended"; empty when it does.
	Idle   string
	Slots  schedule.Slots
	Offset time.Duration
	// Since is when its present terms began to hold.
	Since time.Time
	// Next is when it makes the next one; zero when that is not known.
	Next time.Time
	// Drill is what is wrong with its last drill, as sentences; empty when nothing is,
	// or none was made.
	Drill string
}

// overdue is when there should have been a verified backup after another one, and what to say then. Terms
// that are new, as of a schedule that was resumed, make no old backup young.
func (s Source) overdue(verified time.Time) (at time.Time, late string) {
	late = fmt.Sprintf("EtcdBackupSchedule %q has missed %d runs. See its conditions, and those of its newest EtcdBackup.", s.Name, tolerated+1)
	if !s.Since.After(verified) {
		return s.after(verified), late
	}
	at = s.after(s.Since)
	if verified.IsZero() {
		return at, late
	}
	if oldest := latest(s.after(verified), verified.Add(unattended)); oldest.Before(at) {
		return oldest, fmt.Sprintf("EtcdBackupSchedule %q makes the next one at its next run.", s.Name)
	}
	return at, late
}

// after is when the last of the runs that may fail should have ended.
func (s Source) after(t time.Time) time.Time {
	for range tolerated + 1 {
		t = s.Slots.Next(t)
	}
	return t.Add(s.Offset + allowance)
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// HealthOf judges the backups of one cluster, or of one schedule. Where the cluster
// is resting nothing is ever overdue: its data does not change.
func HealthOf(backups []Backup, sources []Source, of Cluster, now time.Time) Health {
	backups = staying(backups)
	verified, anyProven := newest(backups, Backup.IsVerified)
	maker := makers(backups, sources)
	last := lastEnded(backups, sources, maker)
	h := Health{}
	if anyProven {
		h.Proven, h.Last = verified.Created, verified.Name
	}
	late := ""
	if !of.rests() {
		h.Until, late = due(sources, backups, maker)
	}
	switch {
	case last.State == retention.Failed:
		h.State, h.Until = HealthFailed, time.Time{}
		h.Message = fmt.Sprintf("EtcdBackup %q has failed: %s %s", last.Name, cmp.Or(last.Failure, "See its conditions."), lastProven(verified))
	case last.State == retention.Missing:
		h.State, h.Until = HealthMissing, time.Time{}
		h.Message = fmt.Sprintf("The data of EtcdBackup %q is missing in the store. See its condition Available, and make another one. %s", last.Name, lastProven(verified))
	case !h.Until.IsZero() && !now.Before(h.Until):
		h.State, h.Until = HealthOverdue, time.Time{}
		h.Message = fmt.Sprintf("%s %s", lastProven(verified), late)
	case !anyProven:
		h.Message = unknown(backups, sources, of)
	default:
		h.State = HealthRecent
		h.Message = lastProven(verified) + waiting(backups) + idle(sources, " No schedule makes new ones: apply an EtcdBackupSchedule.")
		if i := slices.IndexFunc(sources, func(s Source) bool { return s.Drill != "" }); i >= 0 {
			h.State = HealthDrillFailed
			h.Message = fmt.Sprintf("The last drill of EtcdBackupSchedule %q failed. %s %s", sources[i].Name, sources[i].Drill, h.Message)
		}
	}
	return h
}

// lastEnded is the newest backup that has ended, unless the last one of a schedule is bad. That stands until
// this schedule, or a person, makes a good one: another schedule may write to another store.
func lastEnded(backups []Backup, sources []Source, maker map[string]string) Backup {
	ended := func(b Backup) bool {
		return b.State == retention.Failed || b.State == retention.Missing || b.IsVerified()
	}
	last, _ := newest(backups, ended)
	for _, s := range sources {
		own, ok := newest(backups, func(b Backup) bool {
			return ended(b) && maker[b.Name] == s.Name || b.IsVerified() && maker[b.Name] == ""
		})
		if ok && s.Idle == "" && !own.IsVerified() && last.IsVerified() {
			return own
		}
	}
	return last
}

// due is when there should be another backup, and what to say of that then. What one schedule makes is not
// what another one is to make, perhaps in another store.
func due(sources []Source, backups []Backup, maker map[string]string) (at time.Time, late string) {
	active, since := false, time.Time{}
	for _, s := range sources {
		since = latest(since, s.Since)
		if s.Idle != "" {
			continue
		}
		active = true
		own, _ := newest(backups, func(b Backup) bool { return b.IsVerified() && cmp.Or(maker[b.Name], s.Name) == s.Name })
		if until, why := s.overdue(own.Created); at.IsZero() || until.Before(at) {
			at, late = until, why
		}
	}
	if last, _ := newest(backups, Backup.IsVerified); !active {
		since = latest(since, last.Created)
		late = "No EtcdBackupSchedule makes new ones: apply or resume one."
	}
	if !active && !since.IsZero() {
		return since.Add(unattended), late
	}
	return at, late
}

// makers has for each backup that a schedule has made the name of that schedule.
func makers(backups []Backup, sources []Source) map[string]string {
	maker := map[string]string{}
	for _, s := range sources {
		prefix := schedule.Before(s.Name)
		for _, b := range backups {
			if !strings.HasPrefix(b.Name, prefix) {
				continue
			}
			if _, made := schedule.SlotOf(s.Name, b.Name); made {
				maker[b.Name] = s.Name
			}
		}
	}
	return maker
}

// unknown says what is to come.
func unknown(backups []Backup, sources []Source, of Cluster) string {
	none, unverified := "This cluster has no backups.", "There is no verified backup yet."
	if of.Restored {
		unverified = "There is no verified backup since the restore."
		none = unverified
	}
	if why := waiting(backups); why != "" {
		return unverified + why
	}
	if running, ok := newest(backups, func(b Backup) bool { return b.State == retention.Running }); ok {
		return fmt.Sprintf("%s EtcdBackup %q is running.", unverified, running.Name)
	}
	for _, s := range sources {
		if s.Idle == "" && !s.Next.IsZero() {
			return fmt.Sprintf("%s EtcdBackupSchedule %q makes one at %s.", unverified, s.Name, moment(s.Next))
		}
		if s.Idle == "" {
			return fmt.Sprintf("%s EtcdBackupSchedule %q makes one.", unverified, s.Name)
		}
	}
	return none + idle(sources, " Apply an EtcdBackupSchedule.")
}

// waiting says which backup cannot begin; empty where there is none.
func waiting(backups []Backup) string {
	b, ok := newest(backups, func(b Backup) bool { return b.Waiting != "" })
	if !ok {
		return ""
	}
	return fmt.Sprintf(" EtcdBackup %q cannot begin (%s): see its condition Complete.", b.Name, b.Waiting)
}

// idle says that no schedule makes another, and why those that there are do not.
func idle(sources []Source, none string) string {
	why := ""
	for _, s := range sources {
		if s.Idle == "" {
			return ""
		}
		why += fmt.Sprintf(" EtcdBackupSchedule %q %s.", s.Name, s.Idle)
	}
	return cmp.Or(why, none)
}

func lastProven(b Backup) string {
	if b.Name == "" {
		return "No backup is verified yet."
	}
	return fmt.Sprintf("The last verified backup is EtcdBackup %q of %s.", b.Name, moment(b.Created))
}

// newest is the youngest for which is holds; of one moment, the last by name.
func newest(backups []Backup, is func(Backup) bool) (found Backup, ok bool) {
	those := slices.DeleteFunc(slices.Clone(backups), func(b Backup) bool { return !is(b) })
	if len(those) == 0 {
		return Backup{}, false
	}
	return slices.MaxFunc(those, func(a, b Backup) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.Name, b.Name))
	}), true
}
