package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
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

// State summarizes the health of a set of backups.
type State string

// Values of State.
const (
	// Unknown means that no backup is verified, and none is overdue yet.
	Unknown State = ""
	// Recent means that the last backup is verified and recent.
	Recent State = "Recent"
	// Failed means that the last backup failed.
	Failed State = "Failed"
	// Missing means that the last backup was verified, but is no longer in the store.
	Missing State = "Missing"
	// Blocked means that the next backup cannot start until the user fixes the cause.
	Blocked State = "Blocked"
	// Overdue means that a newer verified backup should exist by now.
	Overdue State = "Overdue"
	// FormerBackups means that the store has backups of another cluster with this name, and nothing else is wrong.
	FormerBackups State = "FormerBackups"
	// Descendant means that a cluster that was restored from this one writes backups under the same name.
	Descendant State = "Descendant"
	// RecoveryBroken means that a disaster recovery would not restore the newest backup.
	RecoveryBroken State = "RecoveryBroken"
	// CheckingRecovery means that the last backup is verified and recent, and that its recovery is not checked yet.
	CheckingRecovery State = "CheckingRecovery"
	// ArchiveStarting means that the last backup is verified and recent, and that later writes cannot be restored yet.
	ArchiveStarting State = "ArchiveStarting"
	// ArchiveBroken means that writes should be archived, but are not, or cannot be restored.
	ArchiveBroken State = "ArchiveBroken"
	// DrillFailed means that a verified backup exists, but the last drill failed.
	DrillFailed State = "DrillFailed"
)

// Health is the backup health of a cluster or a schedule. Its message contains no ages, so it changes only when the
// state does.
type Health struct {
	State   State
	Message message.Message
	// LastVerifiedTime is when the data of the newest verified backup was read, or zero if there is none.
	LastVerifiedTime time.Time
	// LastVerifiedName is the name of that backup.
	LastVerifiedName string
	// OverdueAt is when the state becomes Overdue unless it changes earlier. Zero means never.
	OverdueAt time.Time
	// Check is empty unless a recovery is not known to reach the last verified backup. Unlike State, no other problem hides it.
	Check v1alpha1.RecoveryPointCheck
	// RecoveryPoint is set only for an EtcdCluster.
	RecoveryPoint *v1alpha1.RecoveryPoint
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
	// DrilledAt is when that drill ended.
	DrilledAt time.Time
	// RetentionWarning explains what is wrong with its retention, or what that is about to delete. It may be empty.
	RetentionWarning message.Message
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
	// StoreChanged is true if the store or its keys have changed since that check.
	StoreChanged bool
	// UnreadableCount is the number of backups for which that check found no identity.
	UnreadableCount int
	// EncryptionSecret names the Secret with the store's identities, or is empty.
	EncryptionSecret string
}

// isProvenBy reports whether b shows that the schedule works: it is verified, and is its own or a manual one in its store.
func (s Source) isProvenBy(b summary.Backup, scheduleOf map[string]string) bool {
	return b.IsVerified() && (scheduleOf[b.Name] == s.Name || scheduleOf[b.Name] == "" && b.Store == s.Store)
}

// describeDrillFailure advises a new drill first if a backup has succeeded since the last one, because the cause may then be gone.
func (s Source) describeDrillFailure(newest summary.Backup) message.Message {
	m := message.Newf("The last drill of EtcdBackupSchedule %q failed", s.Name).Join(s.DrillFailure)
	if newest.Created.After(s.DrilledAt) {
		m.Advice = message.New("", advice.RequestDrill.With("schedule", s.Name)).Advise(m.Advice...).Advice
	}
	return m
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
	if ageLimit := summary.Later(s.deadlineAfter(lastVerified), lastVerified.Add(maxAgeWithoutSchedule)); ageLimit.Before(deadline) {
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

// Of evaluates the backups of one cluster or one schedule. Backups of an unformed or hibernated cluster are
// never overdue, because its data does not change.
func Of(backups []summary.Backup, sources []Source, cluster summary.Cluster, now time.Time) Health {
	backups = summary.ExcludeDeleting(backups)
	verified, hasVerified := summary.FindNewest(backups, summary.Backup.IsVerified)
	scheduleOf := mapBackupsToSchedules(backups, sources)
	last := findLastFinished(backups, sources, scheduleOf)
	h := Health{}
	if hasVerified {
		h.LastVerifiedTime, h.LastVerifiedName = verified.Created, verified.Name
	}
	var overdueMessage message.Message
	if !cluster.IsInactive() {
		h.OverdueAt, overdueMessage = earliestDeadline(sources, backups, scheduleOf)
	}
	switch blocker := describeBlocker(backups, sources, scheduleOf, verified); {
	case last.State == retention.Failed:
		h.State, h.OverdueAt = Failed, time.Time{}
		h.Message = message.Newf("EtcdBackup %q has failed", last.Name).Join(last.Failure).Note(describeLastVerified(verified))
	case last.State == retention.Missing:
		h.State, h.OverdueAt = Missing, time.Time{}
		h.Message = message.Newf("The data of EtcdBackup %q is %s in the store. See its condition Available", last.Name, describeLoss(last)).
			Note(describeLastVerified(verified)).Advise(advice.MakeNewBackup.With("store", last.StoreName))
	case !blocker.IsEmpty():
		h.State, h.OverdueAt = Blocked, time.Time{}
		h.Message = blocker.Note(describeLastVerified(verified))
	case !h.OverdueAt.IsZero() && !now.Before(h.OverdueAt):
		h.State, h.OverdueAt = Overdue, time.Time{}
		h.Message = message.New(describeLastVerified(verified)).Join(overdueMessage)
	case !hasVerified:
		h.Message = describeUnknownHealth(backups, sources, cluster)
	default:
		h.State = Recent
		h.Message = message.New(describeLastVerified(verified)).Note(describeWaitingBackup(backups)).Join(describeIdleSchedules(sources).AsNote())
		if i := slices.IndexFunc(sources, func(s Source) bool { return !s.DrillFailure.IsEmpty() }); i >= 0 {
			h.State = DrillFailed
			h.Message = sources[i].describeDrillFailure(verified).Join(h.Message.AsNote())
		}
	}
	if hasVerified {
		h = h.withChangedStores(sources, verified, scheduleOf[verified.Name])
	}
	return h.withWarnings(sources).withFormerLineages(sources)
}

func describeLoss(b summary.Backup) string {
	if b.Damaged {
		return "damaged"
	}
	return "missing"
}

// withWarnings adds the problems of schedules that do not affect the newest backup.
func (h Health) withWarnings(sources []Source) Health {
	if i := slices.IndexFunc(sources, func(s Source) bool { return s.UnreadableCount > 0 }); i >= 0 {
		h.Message = h.Message.Join(DescribeUnreadable(sources[i].UnreadableCount, sources[i].EncryptionSecret).AsNote())
	}
	if i := slices.IndexFunc(sources, func(s Source) bool { return !s.RetentionWarning.IsEmpty() }); i >= 0 {
		warning := message.Newf("The retention of EtcdBackupSchedule %q needs attention", sources[i].Name).Join(sources[i].RetentionWarning)
		h.Message = h.Message.Join(warning.AsNote())
	}
	return h
}

// describeBlocker explains why a schedule or a backup cannot proceed, or is empty. A stalled manual backup counts only
// until a later backup is verified. A scheduled one always counts, because it holds up the later runs of its schedule.
func describeBlocker(backups []summary.Backup, sources []Source, scheduleOf map[string]string, verified summary.Backup) message.Message {
	for _, s := range sources {
		if !s.Blocker.IsEmpty() {
			return message.Newf("EtcdBackupSchedule %q cannot make backups", s.Name).Join(s.Blocker)
		}
		hasWorkedSince := func(b summary.Backup) bool { return s.isProvenBy(b, scheduleOf) && b.Created.After(s.CheckedAt) }
		if !s.CheckFailure.IsEmpty() && s.IdleCause == "" && !slices.ContainsFunc(backups, hasWorkedSince) {
			return message.Newf("The last store check of EtcdBackupSchedule %q failed", s.Name).Join(s.CheckFailure)
		}
	}
	b, ok := summary.FindNewest(backups, func(b summary.Backup) bool {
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
func findLastFinished(backups []summary.Backup, sources []Source, scheduleOf map[string]string) summary.Backup {
	isFinished := func(b summary.Backup) bool {
		return b.State == retention.Failed || b.State == retention.Missing || b.IsVerified()
	}
	last, _ := summary.FindNewest(backups, isFinished)
	for _, s := range sources {
		lastOfSchedule, ok := summary.FindNewest(backups, func(b summary.Backup) bool {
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
func earliestDeadline(sources []Source, backups []summary.Backup, scheduleOf map[string]string) (earliest time.Time, overdueMessage message.Message) {
	anyActive, lastChange := false, time.Time{}
	for _, s := range sources {
		lastChange = summary.Later(lastChange, s.EffectiveSince)
		if s.IdleCause != "" {
			continue
		}
		anyActive = true
		lastOfSchedule, _ := summary.FindNewest(backups, func(b summary.Backup) bool { return s.isProvenBy(b, scheduleOf) })
		if deadline, m := s.overdueAt(lastOfSchedule.Created); earliest.IsZero() || deadline.Before(earliest) {
			earliest, overdueMessage = deadline, m
		}
	}
	if last, _ := summary.FindNewest(backups, summary.Backup.IsVerified); !anyActive {
		lastChange = summary.Later(lastChange, last.Created)
		overdueMessage = describeIdleSchedules(sources)
	}
	if !anyActive && !lastChange.IsZero() {
		return lastChange.Add(maxAgeWithoutSchedule), overdueMessage
	}
	return earliest, overdueMessage
}

// mapBackupsToSchedules maps the name of each scheduled backup to the name of its schedule.
func mapBackupsToSchedules(backups []summary.Backup, sources []Source) map[string]string {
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

// describeUnknownHealth returns the message for Unknown, which explains when to expect the first verified backup.
func describeUnknownHealth(backups []summary.Backup, sources []Source, cluster summary.Cluster) message.Message {
	noBackupsMessage, unverifiedMessage := "This cluster has no backups.", "There is no verified backup yet."
	if cluster.Restored {
		unverifiedMessage = "There is no verified backup since the restore."
		noBackupsMessage = unverifiedMessage
	}
	if detail := describeWaitingBackup(backups); detail != "" {
		return message.New(unverifiedMessage).Note(detail)
	}
	if running, ok := summary.FindNewest(backups, func(b summary.Backup) bool { return b.State == retention.Running }); ok {
		return message.Newf("%s EtcdBackup %q is running.", unverifiedMessage, running.Name)
	}
	for _, s := range sources {
		if s.IdleCause == "" && !s.NextRun.IsZero() {
			return message.Newf("%s EtcdBackupSchedule %q makes one by %s.", unverifiedMessage, s.Name, summary.FormatTime(s.NextRun))
		}
		if s.IdleCause == "" {
			return message.Newf("%s EtcdBackupSchedule %q makes one.", unverifiedMessage, s.Name)
		}
	}
	return message.New(noBackupsMessage).Join(describeIdleSchedules(sources))
}

// describeWaitingBackup returns a sentence about the newest backup that cannot start, or "" if there is none.
func describeWaitingBackup(backups []summary.Backup) string {
	b, ok := summary.FindNewest(backups, func(b summary.Backup) bool { return b.WaitReason != "" })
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

func describeLastVerified(b summary.Backup) string {
	if b.Name == "" {
		return "No backup is verified yet."
	}
	return fmt.Sprintf("The last verified backup is EtcdBackup %q of %s.", b.Name, summary.FormatTime(b.Created))
}

// DescribeUnreadable returns the warning about backups whose private key is not in the store's Secret.
func DescribeUnreadable(count int, secret string) message.Message {
	return message.Newf("The store's Secret lacks the private key of %d of the backups", count).Advise(advice.AddFormerIdentities.With("keys", secret))
}
