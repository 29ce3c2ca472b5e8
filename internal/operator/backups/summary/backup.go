package summary

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/message"
)

// deletionGracePeriod is how long the deletion of a backup's data may hold up a check of the store.
const deletionGracePeriod = 10 * time.Minute

// Backup is one EtcdBackup. Created is when its data was read, or the creation time of the object if no data was read yet.
type Backup struct {
	retention.Backup
	// Completed is when the backup was found to be complete, or zero.
	Completed time.Time
	// DeletingSince is when the deletion of the data or the object started, or zero.
	DeletingSince time.Time
	// DeletionTime is when retention deletes the backup. It is zero unless the backup is marked as expired.
	DeletionTime time.Time
	// RetainData is true if retention deletes only the object: the data must stay, is not its own, or was never written.
	RetainData bool
	// Outdated is true if the backup was too late to start, or cannot start and the schedule's template has changed.
	Outdated bool
	// WaitReason is the reason why the backup cannot start. It is empty if the backup is running or finished.
	WaitReason string
	// Blocker explains why an unfinished backup is stalled. It is empty if the wait may end by itself.
	Blocker message.Message
	// Failure explains why the backup failed.
	Failure message.Message
	// LostAt is the start of the Job that has found the data missing or damaged. It is zero unless the state is Missing.
	LostAt time.Time
	// Damaged is true if the state is Missing because a restore has found the data damaged.
	Damaged bool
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

// IsExempt reports whether retention must neither count nor delete the backup.
func (b Backup) IsExempt() bool {
	return b.OtherLineage || b.Inherited && !b.Adopted && b.State == retention.Complete
}

// IsDeletionActive reports whether the backup's deletion has started and is not stuck. Under an object lock, a deletion
// can be stuck for months.
func (b Backup) IsDeletionActive(now time.Time) bool {
	return !b.DeletingSince.IsZero() && now.Before(b.DeletingSince.Add(deletionGracePeriod))
}

// ExcludeDeleting returns the backups that are not being deleted.
func ExcludeDeleting(backups []Backup) []Backup {
	return slices.DeleteFunc(slices.Clone(backups), func(b Backup) bool { return !b.DeletingSince.IsZero() })
}

// FindNewest returns the newest matching backup. Ties are broken by name.
func FindNewest(backups []Backup, matches func(Backup) bool) (found Backup, ok bool) {
	candidates := slices.DeleteFunc(slices.Clone(backups), func(b Backup) bool { return !matches(b) })
	if len(candidates) == 0 {
		return Backup{}, false
	}
	return slices.MaxFunc(candidates, func(a, b Backup) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.Name, b.Name))
	}), true
}

// HasLastFailed reports whether the newest of the backups has failed.
func HasLastFailed(backups []Backup) bool {
	last, found := FindNewest(backups, func(Backup) bool { return true })
	return found && last.State == retention.Failed
}
