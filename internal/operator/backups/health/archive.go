package health

import "github.com/quorate/quorate/internal/lib/message"

// WithArchive returns the health of a cluster whose archive is in the given state: Recent, ArchiveStarting or
// ArchiveBroken. A problem with the backups takes precedence, and is usually the same.
func (h Health) WithArchive(state State, m message.Message) Health {
	switch {
	case state == ArchiveBroken && (h.State == Unknown || h.State == CheckingRecovery), state != Recent && h.State == Recent:
		h.State, h.Message = state, m.Join(h.Message.AsNote())
	case h.State == Recent:
		h.Message = h.Message.Join(m.AsNote())
	}
	return h
}
