package scheduleplan

import (
	"time"

	"github.com/quorate/quorate/internal/lib/message"
)

// ArchiveNeeds is what the archive needs of the schedule's backups. Package archiveplan decides it.
type ArchiveNeeds struct {
	// Period is the period of the archive to which a new backup belongs, or empty.
	Period string
	// Delay is true for a short time while a new archiver starts, because an earlier backup could not be its base.
	Delay bool
	// BaseDue is true if a backup should be made at once.
	BaseDue bool
	// KeepBases is true if new backups may have another history than the archive. They must not let its bases expire then.
	KeepBases bool
	// CheckAfter asks for a store check that starts after this time, because another timeline may have blocked a recovery.
	CheckAfter time.Time
}

// WithArchive returns the health of a cluster whose archive is in the given state: HealthRecent, HealthArchiveStarting or
// HealthArchiveBroken. A problem with the backups takes precedence, and is usually the same.
func (h Health) WithArchive(state HealthState, m message.Message) Health {
	switch {
	case state == HealthArchiveBroken && (h.State == HealthUnknown || h.State == HealthCheckingRecovery), state != HealthRecent && h.State == HealthRecent:
		h.State, h.Message = state, m.Join(h.Message.AsNote())
	case h.State == HealthRecent:
		h.Message = h.Message.Join(m.AsNote())
	}
	return h
}
