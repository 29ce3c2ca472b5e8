package scheduleplan

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// Observation is the observed state of an EtcdBackupSchedule, its backups and its cluster.
type Observation struct {
	// Deleting is true if the schedule is being deleted.
	Deleting bool
	// Schedule is the desired schedule. If the spec is invalid, Schedule has no Slots, and SpecError describes the error.
	Schedule  timetable.Spec
	SpecError message.Message
	Policy    retention.Policy
	Cluster   Cluster
	// Created is the creation time of the schedule. EffectiveSince is when its current settings took effect.
	Created, EffectiveSince time.Time
	// StartedSlots lists the slots for which a backup was started.
	StartedSlots []time.Time
	// TakenSlots lists the slots whose names belong to EtcdBackups that the schedule has not made.
	TakenSlots []time.Time
	// ScopeChanged is true if the last backup was made for another timeline, another store or other keys, or has failed with other Secrets.
	ScopeChanged bool
	Archive      ArchiveNeeds
	// LastBackup is the backup that the status names as the newest.
	LastBackup string
	// Backups lists the backups that belong to the schedule.
	Backups    []Backup
	StoreCheck StoreCheck
	// BackupsInUse names the backups that a restore, a drill or a disaster recovery needs. Retention does not delete them.
	BackupsInUse []string
	// CreateError is empty unless the API server just rejected the due EtcdBackup.
	CreateError message.Message
	// TemplateProblem is why no backup from spec.template could start now, or nil.
	TemplateProblem *Problem
	// StoreProblem is why there is no EtcdBackupStore to write to, or nil.
	StoreProblem *Problem
}

// Problem is a reason with its message.
type Problem struct {
	Reason  reason.Reason
	Message message.Message
}

// Cluster is the observed state of the cluster to back up.
type Cluster struct {
	Name string
	// Found is true if the EtcdCluster exists and is not being deleted.
	Found bool
	// Formed is true if the cluster has been bootstrapped.
	Formed     bool
	Hibernated bool
	// Fenced is true while a move to or from the cluster has stopped its writes.
	Fenced bool
	// HasFinding is true if a cold start has found that the data may not be the newest. IsUnchecked is true until that is known.
	HasFinding, IsUnchecked bool
	// Restored is true if a restore has replaced or is replacing the data, so that earlier backups do not cover it.
	Restored bool
}

// isInactive reports whether the cluster is in a state in which its data cannot change.
func (c Cluster) isInactive() bool { return !c.Formed || c.Hibernated || c.Fenced }

// Backup is one EtcdBackup. Created is when its data was read, or the creation time of the object if no data was read yet.
type Backup struct {
	retention.Backup
	// Completed is when the backup was found to be complete, or zero.
	Completed time.Time
	// DeletingSince is when the deletion of the data or the object started, or zero.
	DeletingSince time.Time
	// RetainData is true if retention deletes only the object and leaves the data in the store.
	RetainData bool
	// Outdated is true if the backup was too late to start, or cannot start and the schedule's template has changed.
	Outdated bool
	// WaitReason is the reason why the backup cannot start. It is empty if the backup is running or finished.
	WaitReason string
	// Blocker explains why an unfinished backup is stalled. It is empty if the wait may end by itself.
	Blocker message.Message
	// Failure explains why the backup failed.
	Failure message.Message
	// Inherited is true if another EtcdBackup made the data, and Adopted if a user has allowed its deletion nevertheless.
	Inherited, Adopted bool
	// OtherLineage is true if the data may be that of another cluster with the same name.
	OtherLineage bool
	// Manual is true if no schedule has made the backup, whatever its name says.
	Manual bool
	// Store is the URL of the backup's store, and StoreName its name. Both are empty until it has started.
	Store, StoreName string
	// Revision is the revision in the manifest of a complete backup.
	Revision int64
}

// IsSaving reports whether the backup is writing to the store, or will.
func (b Backup) IsSaving() bool {
	return !b.Inherited && b.State != retention.Complete && b.State != retention.Failed && b.State != retention.Missing
}

// isExempt reports whether retention must neither count nor delete the backup.
func (b Backup) isExempt() bool {
	return b.OtherLineage || b.Inherited && !b.Adopted && b.State == retention.Complete
}

// IsDeletionActive reports whether the backup's deletion has started and is not stuck. Under an object lock, a deletion
// can be stuck for months.
func (b Backup) IsDeletionActive(now time.Time) bool {
	return !b.DeletingSince.IsZero() && now.Before(b.DeletingSince.Add(deletionGracePeriod))
}

// excludeDeleting returns the backups that are not being deleted.
func excludeDeleting(backups []Backup) []Backup {
	return slices.DeleteFunc(slices.Clone(backups), func(b Backup) bool { return !b.DeletingSince.IsZero() })
}

// AfterAction returns the observation as it will be after a Make or Record action. Other actions leave it unchanged.
func (o Observation) AfterAction(d Decision, now time.Time) Observation {
	if d.Action == Record {
		o.StoreCheck.LastRecordedStart = o.StoreCheck.StartedAt
		o.StoreCheck.ScopeChanged, o.StoreCheck.LastFailed = false, false // The next reconcile observes both again.
	}
	if d.Action != Make {
		return o
	}
	o.StartedSlots, o.ScopeChanged = append(slices.Clone(o.StartedSlots), d.Slot), false
	o.Backups = append(slices.Clone(o.Backups), Backup{Backup: retention.Backup{Name: d.Backup, Created: now, State: retention.Running}})
	return o
}

// IsOutdated reports whether the named backup is outdated.
func (o Observation) IsOutdated(name string) bool {
	return slices.ContainsFunc(o.Backups, func(b Backup) bool { return b.Name == name && b.Outdated })
}

// RunningBackups returns the names of the backups that are in progress.
func (o Observation) RunningBackups() []string {
	var names []string
	for _, b := range excludeDeleting(o.Backups) {
		if b.IsSaving() {
			names = append(names, b.Name)
		}
	}
	return names
}
