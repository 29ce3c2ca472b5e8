package storecheck

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// Observation is what decides about the next check of a schedule's store.
type Observation struct {
	summary.Schedule
	Archive summary.ArchiveNeeds
	// HasArchive is true if the schedule archives, so that a check has segments to delete.
	HasArchive bool
	// ChecksRecovery is true if the check also finds out what a disaster recovery would restore.
	ChecksRecovery bool
	// MustYield is true if the schedule is about to create a backup, or to drop one that could not start.
	MustYield bool
	// IsBusy is true if any backup of the cluster is being created or deleted, or a stranger's Job has the name of the check.
	IsBusy bool

	// LastRecordedStart is the start time of the check whose result the status has, or zero if there was none.
	LastRecordedStart time.Time
	// LastFailed is true if that check failed. ScopeChanged is true if its inputs have changed, such as the store or the timeline.
	LastFailed, ScopeChanged bool
	// StoreChanged is true if the result of that check was dropped, because the store or its keys have changed.
	StoreChanged bool

	// Job is nil unless a Job exists whose result is not in the status yet.
	Job *Job
	// CreateError is empty unless the API server just rejected a new Job.
	CreateError message.Message
}

// Job is the observed state of the Job that checks the store.
type Job struct {
	StartedAt time.Time
	Finished  bool
	// Outdated is true if the pod of the Job does not run, and the inputs have changed since. It is also true if the Job
	// has another store, other keys or another bootstrap.
	Outdated bool
	// Failure explains why the check has no result.
	Failure message.Message

	// Missing and Present name the backups that the Job checked, by result.
	Missing, Present []string
	// UnreadableCount is the number of the cluster's backups for which the store has no identity.
	UnreadableCount int
	// EncryptionSecret names the Secret with the store's identities, or is empty.
	EncryptionSecret string
	// UnknownFormatCount is the number of backups and expired segments that a later release of Quorate has written.
	UnknownFormatCount int
	// RemovedCount is the number of leftover objects and uploads that the Job removed.
	RemovedCount int
	// CleanupRefusal is the Job's message if the store did not let it remove leftovers.
	CleanupRefusal string
}

// AfterAction returns the observation as it will be after Record. Other actions leave it unchanged.
func (o Observation) AfterAction(d Decision) Observation {
	if d.Action == Record {
		o.LastRecordedStart, o.Job = o.Job.StartedAt, nil
		o.ScopeChanged, o.LastFailed, o.StoreChanged = false, false, false // The next reconcile observes them again.
	}
	return o
}

// Summary returns the result of the check as a reason and a message.
func (c Job) Summary() (reason.Reason, message.Message) {
	if !c.Failure.IsEmpty() {
		return reason.StoreCheckFailed, c.Failure.Note("The store is checked again within ten minutes")
	}

	m := message.New("Failed attempts left nothing behind in the store")
	if c.RemovedCount > 0 {
		m = message.Newf("%d objects and uploads of failed attempts were removed from the store", c.RemovedCount)
	}
	if c.CleanupRefusal != "" {
		m = message.New("Leftovers of failed attempts may remain: "+message.Clause(c.CleanupRefusal), advice.GrantStoreAccess)
	}
	if c.UnreadableCount > 0 {
		m = m.Join(health.DescribeUnreadable(c.UnreadableCount, c.EncryptionSecret))
	}
	if c.UnknownFormatCount > 0 {
		m = m.Join(message.Newf("This release cannot restore or delete %d of the backups and segments, because their format is newer", c.UnknownFormatCount)).
			Advise(advice.UpgradeForNewerFormat)
	}

	if n := len(c.Missing); n > 0 {
		return reason.MissingInStore,
			m.Warn(fmt.Sprintf("Of %d backups %d are missing. See the condition Available of EtcdBackup %q", n+len(c.Present), n, slices.Min(c.Missing)))
	}
	if len(c.Present) == 0 {
		return reason.StoreChecked, message.New("The store can be read").Join(m)
	}
	return reason.StoreChecked, m.Note(fmt.Sprintf("All backups are there (%d)", len(c.Present)))
}
