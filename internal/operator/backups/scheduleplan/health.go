package scheduleplan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

const (
	// toleratedMissedRuns is the number of consecutive runs that may produce no verified backup.
	toleratedMissedRuns = 1
	// runGracePeriod is how long the following run may take before backups are overdue.
	runGracePeriod = time.Hour
	// maxAgeWithoutSchedule is how old the last verified backup may be if no schedule is active.
	maxAgeWithoutSchedule = 7 * 24 * time.Hour
)

// HealthState summarizes the health of a set of backups.
type HealthState string

// Values of HealthState.
const (
	// HealthUnknown means that no backup is verified, and none is overdue yet.
	HealthUnknown HealthState = ""
	// HealthRecent means that the last backup is verified and recent.
	HealthRecent HealthState = "Recent"
	// HealthFailed means that the last backup failed.
	HealthFailed HealthState = "Failed"
	// HealthMissing means that the last backup was verified, but is no longer in the store.
	HealthMissing HealthState = "Missing"
	// HealthBlocked means that the next backup cannot start until the user fixes the cause.
	HealthBlocked HealthState = "Blocked"
	// HealthOverdue means that a newer verified backup should exist by now.
	HealthOverdue HealthState = "Overdue"
	// HealthFormerBackups means that the store has backups of another cluster with this name, and nothing else is wrong.
	HealthFormerBackups HealthState = "FormerBackups"
	// HealthDescendant means that a cluster that was restored from this one writes backups under the same name.
	HealthDescendant HealthState = "Descendant"
	// HealthRecoveryBroken means that a disaster recovery would not restore the newest backup.
	HealthRecoveryBroken HealthState = "RecoveryBroken"
	// HealthCheckingRecovery means that the last backup is verified and recent, and that its recovery is not checked yet.
	HealthCheckingRecovery HealthState = "CheckingRecovery"
	// HealthArchiveStarting means that the last backup is verified and recent, and that later writes cannot be restored yet.
	HealthArchiveStarting HealthState = "ArchiveStarting"
	// HealthArchiveBroken means that writes should be archived, but are not, or cannot be restored.
	HealthArchiveBroken HealthState = "ArchiveBroken"
	// HealthDrillFailed means that a verified backup exists, but the last drill failed.
	HealthDrillFailed HealthState = "DrillFailed"
)

// Health is the backup health of a cluster or a schedule. Its message contains no ages, so it changes only when the
// state does.
type Health struct {
	State   HealthState
	Message message.Message
	// LastVerifiedTime is when the data of the newest verified backup was read, or zero if there is none.
	LastVerifiedTime time.Time
	// LastVerifiedName is the name of that backup.
	LastVerifiedName string
	// OverdueAt is when the state becomes HealthOverdue unless it changes earlier. Zero means never.
	OverdueAt time.Time
}

// Source holds the properties of one schedule that affect backup health.
type Source struct {
	Name string
	// IdleCause is a clause that explains why the schedule creates no backups, such as "is suspended". It is empty for
	// an active schedule.
	IdleCause string
	// IdleAdvice ends that cause.
	IdleAdvice []advice.Advice
	Slots      timetable.Slots
	Offset     time.Duration
	// EffectiveSince is when the current settings of the schedule took effect.
	EffectiveSince time.Time
	// NextRun is the start time of the next backup, or zero if it is unknown.
	NextRun time.Time
	// Blocker explains why the schedule cannot make backups. It is empty if it can.
	Blocker message.Message
	// DrillFailure explains why the last drill failed. It is empty if it did not fail, or if no
	// drill has run.
	DrillFailure message.Message
	// FormerLineages are the unacknowledged lineages in the store that the cluster does not continue, newest first.
	FormerLineages []Lineage
	// Acknowledged is spec.acknowledgedClusterIDs, and Excluded is spec.bootstrap.restore.exclude of the cluster.
	Acknowledged, Excluded []string
	// Store is the URL of the schedule's EtcdBackupStore, and StoreName its name. Both are empty if there is none.
	Store, StoreName string
	// ChecksRecovery is true if the cluster would select a backup in that store after a disaster.
	ChecksRecovery bool
	// CheckFailure explains why the store check that started at CheckedAt failed. It is empty if it did not fail.
	CheckFailure message.Message
	CheckedAt    time.Time
	// UnreadableCount is the number of backups for which that check found no identity.
	UnreadableCount int
}

// isProvenBy reports whether b shows that the schedule works: it is verified, and is its own or a manual one in its store.
func (s Source) isProvenBy(b Backup, scheduleOf map[string]string) bool {
	return b.IsVerified() && (scheduleOf[b.Name] == s.Name || scheduleOf[b.Name] == "" && b.Store == s.Store)
}

// overdueAt returns the deadline for the schedule's next verified backup, and the message to report after it. Changing
// or resuming the schedule does not make an old backup count as recent.
func (s Source) overdueAt(lastVerified time.Time) (deadline time.Time, m message.Message) {
	backUp := advice.MakeNewBackup.With("store", s.StoreName)
	m = message.Newf("EtcdBackupSchedule %q has missed %d runs. See its conditions, and those of its newest EtcdBackup", s.Name, toleratedMissedRuns+1).
		Advise(backUp)
	if !s.EffectiveSince.After(lastVerified) {
		return s.deadlineAfter(lastVerified), m
	}
	deadline = s.deadlineAfter(s.EffectiveSince)
	if lastVerified.IsZero() {
		return deadline, m
	}
	if ageLimit := maxTime(s.deadlineAfter(lastVerified), lastVerified.Add(maxAgeWithoutSchedule)); ageLimit.Before(deadline) {
		return ageLimit, message.Newf("EtcdBackupSchedule %q makes the next one at its next run", s.Name).Advise(backUp)
	}
	return deadline, m
}

// deadlineAfter returns the time by which one of the runs after t must have produced a verified backup.
func (s Source) deadlineAfter(t time.Time) time.Time {
	for range toleratedMissedRuns + 1 {
		t = s.Slots.Next(t)
	}
	return t.Add(s.Offset + runGracePeriod)
}

func maxTime(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// HealthOf evaluates the backups of one cluster or one schedule. Backups of an unformed or hibernated cluster are
// never overdue, because its data does not change.
func HealthOf(backups []Backup, sources []Source, cluster Cluster, now time.Time) Health {
	backups = excludeDeleting(backups)
	verified, hasVerified := findNewest(backups, Backup.IsVerified)
	scheduleOf := mapBackupsToSchedules(backups, sources)
	last := findLastFinished(backups, sources, scheduleOf)
	h := Health{}
	if hasVerified {
		h.LastVerifiedTime, h.LastVerifiedName = verified.Created, verified.Name
	}
	var overdueMessage message.Message
	if !cluster.isInactive() {
		h.OverdueAt, overdueMessage = earliestDeadline(sources, backups, scheduleOf)
	}
	switch blocker := describeBlocker(backups, sources, scheduleOf, verified); {
	case last.State == retention.Failed:
		h.State, h.OverdueAt = HealthFailed, time.Time{}
		h.Message = message.Newf("EtcdBackup %q has failed", last.Name).Join(last.Failure).Note(describeLastVerified(verified))
	case last.State == retention.Missing:
		h.State, h.OverdueAt = HealthMissing, time.Time{}
		h.Message = message.Newf("The data of EtcdBackup %q is missing in the store. See its condition Available", last.Name).
			Note(describeLastVerified(verified)).Advise(advice.MakeNewBackup.With("store", last.StoreName))
	case !blocker.IsEmpty():
		h.State, h.OverdueAt = HealthBlocked, time.Time{}
		h.Message = blocker.Note(describeLastVerified(verified))
	case !h.OverdueAt.IsZero() && !now.Before(h.OverdueAt):
		h.State, h.OverdueAt = HealthOverdue, time.Time{}
		h.Message = message.New(describeLastVerified(verified)).Join(overdueMessage)
	case !hasVerified:
		h.Message = describeUnknownHealth(backups, sources, cluster)
	default:
		h.State = HealthRecent
		h.Message = message.New(describeLastVerified(verified)).Note(describeWaitingBackup(backups)).Join(describeIdleSchedules(sources).AsNote())
		if i := slices.IndexFunc(sources, func(s Source) bool { return !s.DrillFailure.IsEmpty() }); i >= 0 {
			h.State = HealthDrillFailed
			h.Message = message.Newf("The last drill of EtcdBackupSchedule %q failed", sources[i].Name).Join(sources[i].DrillFailure).Join(h.Message.AsNote())
		}
	}
	if i := slices.IndexFunc(sources, func(s Source) bool { return s.UnreadableCount > 0 }); i >= 0 {
		h.Message = h.Message.Join(describeUnreadable(sources[i].UnreadableCount).AsNote())
	}
	return h.withFormerLineages(sources)
}

// HasLastFailed reports whether the newest of the backups has failed.
func HasLastFailed(backups []Backup) bool {
	last, found := findNewest(backups, func(Backup) bool { return true })
	return found && last.State == retention.Failed
}

// describeBlocker explains why a schedule or a backup cannot proceed, or is empty. A stalled manual backup counts only
// until a later backup is verified. A scheduled one always counts, because it holds up the later runs of its schedule.
func describeBlocker(backups []Backup, sources []Source, scheduleOf map[string]string, verified Backup) message.Message {
	for _, s := range sources {
		if !s.Blocker.IsEmpty() {
			return message.Newf("EtcdBackupSchedule %q cannot make backups", s.Name).Join(s.Blocker)
		}
		hasWorkedSince := func(b Backup) bool { return s.isProvenBy(b, scheduleOf) && b.Created.After(s.CheckedAt) }
		if !s.CheckFailure.IsEmpty() && s.IdleCause == "" && !slices.ContainsFunc(backups, hasWorkedSince) {
			return message.Newf("The last store check of EtcdBackupSchedule %q failed", s.Name).Join(s.CheckFailure)
		}
	}
	b, ok := findNewest(backups, func(b Backup) bool {
		return !b.Blocker.IsEmpty() && (scheduleOf[b.Name] != "" || b.Created.After(verified.Created))
	})
	if !ok {
		return message.Message{}
	}
	return message.Newf("EtcdBackup %q is stalled", b.Name).Join(b.Blocker)
}

// findLastFinished returns the newest finished backup, unless the last backup of an active schedule failed or is
// missing. That one is returned until the same schedule or a user creates a verified backup, because another schedule
// may write to a different store.
func findLastFinished(backups []Backup, sources []Source, scheduleOf map[string]string) Backup {
	isFinished := func(b Backup) bool {
		return b.State == retention.Failed || b.State == retention.Missing || b.IsVerified()
	}
	last, _ := findNewest(backups, isFinished)
	for _, s := range sources {
		lastOfSchedule, ok := findNewest(backups, func(b Backup) bool {
			return isFinished(b) && scheduleOf[b.Name] == s.Name || s.isProvenBy(b, scheduleOf)
		})
		if ok && s.IdleCause == "" && !lastOfSchedule.IsVerified() && last.IsVerified() {
			return lastOfSchedule
		}
	}
	return last
}

// earliestDeadline returns the time at which backups become overdue, and the message to report then. Each schedule has
// its own deadline, because schedules may write to different stores.
func earliestDeadline(sources []Source, backups []Backup, scheduleOf map[string]string) (earliest time.Time, overdueMessage message.Message) {
	anyActive, lastChange := false, time.Time{}
	for _, s := range sources {
		lastChange = maxTime(lastChange, s.EffectiveSince)
		if s.IdleCause != "" {
			continue
		}
		anyActive = true
		lastOfSchedule, _ := findNewest(backups, func(b Backup) bool { return s.isProvenBy(b, scheduleOf) })
		if deadline, m := s.overdueAt(lastOfSchedule.Created); earliest.IsZero() || deadline.Before(earliest) {
			earliest, overdueMessage = deadline, m
		}
	}
	if last, _ := findNewest(backups, Backup.IsVerified); !anyActive {
		lastChange = maxTime(lastChange, last.Created)
		overdueMessage = describeIdleSchedules(sources)
	}
	if !anyActive && !lastChange.IsZero() {
		return lastChange.Add(maxAgeWithoutSchedule), overdueMessage
	}
	return earliest, overdueMessage
}

// mapBackupsToSchedules maps the name of each scheduled backup to the name of its schedule.
func mapBackupsToSchedules(backups []Backup, sources []Source) map[string]string {
	scheduleOf := map[string]string{}
	for _, s := range sources {
		prefix := timetable.NamePrefix(s.Name)
		for _, b := range backups {
			if b.Manual || !strings.HasPrefix(b.Name, prefix) {
				continue
			}
			if _, ok := timetable.SlotOf(s.Name, b.Name); ok {
				scheduleOf[b.Name] = s.Name
			}
		}
	}
	return scheduleOf
}

// describeUnknownHealth returns the message for HealthUnknown, which explains when to expect the first verified backup.
func describeUnknownHealth(backups []Backup, sources []Source, cluster Cluster) message.Message {
	noBackupsMessage, unverifiedMessage := "This cluster has no backups.", "There is no verified backup yet."
	if cluster.Restored {
		unverifiedMessage = "There is no verified backup since the restore."
		noBackupsMessage = unverifiedMessage
	}
	if detail := describeWaitingBackup(backups); detail != "" {
		return message.New(unverifiedMessage).Note(detail)
	}
	if running, ok := findNewest(backups, func(b Backup) bool { return b.State == retention.Running }); ok {
		return message.Newf("%s EtcdBackup %q is running.", unverifiedMessage, running.Name)
	}
	for _, s := range sources {
		if s.IdleCause == "" && !s.NextRun.IsZero() {
			return message.Newf("%s EtcdBackupSchedule %q makes one by %s.", unverifiedMessage, s.Name, formatTime(s.NextRun))
		}
		if s.IdleCause == "" {
			return message.Newf("%s EtcdBackupSchedule %q makes one.", unverifiedMessage, s.Name)
		}
	}
	return message.New(noBackupsMessage).Join(describeIdleSchedules(sources))
}

// describeWaitingBackup returns a sentence about the newest backup that cannot start, or "" if there is none.
func describeWaitingBackup(backups []Backup) string {
	b, ok := findNewest(backups, func(b Backup) bool { return b.WaitReason != "" })
	if !ok {
		return ""
	}
	return fmt.Sprintf("EtcdBackup %q cannot begin (%s). See its condition Complete.", b.Name, b.WaitReason)
}

// describeIdleSchedules explains why no schedule creates backups. It is empty if any schedule is active.
func describeIdleSchedules(sources []Source) (m message.Message) {
	if len(sources) == 0 {
		return message.New("No schedule makes backups", advice.ApplyBackupSchedule)
	}
	for _, s := range sources {
		if s.IdleCause == "" {
			return message.Message{}
		}
		m = m.Join(message.Newf("EtcdBackupSchedule %q %s", s.Name, s.IdleCause)).Advise(s.IdleAdvice...)
	}
	return m
}

func describeLastVerified(b Backup) string {
	if b.Name == "" {
		return "No backup is verified yet."
	}
	return fmt.Sprintf("The last verified backup is EtcdBackup %q of %s.", b.Name, formatTime(b.Created))
}

// findNewest returns the newest matching backup. Ties are broken by name.
func findNewest(backups []Backup, matches func(Backup) bool) (found Backup, ok bool) {
	candidates := slices.DeleteFunc(slices.Clone(backups), func(b Backup) bool { return !matches(b) })
	if len(candidates) == 0 {
		return Backup{}, false
	}
	return slices.MaxFunc(candidates, func(a, b Backup) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.Name, b.Name))
	}), true
}
