package action

import (
	"time"

	"github.com/quorate/quorate/internal/lib/timeline"
)

// NewTimeline describes the timeline that a bootstrap or a survivor begins. It lacks the time, which must not be part
// of an action.
type NewTimeline struct {
	// Origin has no MinRevision. An empty Request stands for the EtcdCluster.
	Origin timeline.Origin
	// RaiseRevision is false only for an empty cluster and for a drill.
	RaiseRevision bool
	// KnownRevision is the highest revision that an earlier timeline is known to have reached.
	KnownRevision int64
}

// OriginAt returns the origin to send to the agents. The members of the earlier timeline must have stopped before now.
func (t NewTimeline) OriginAt(now time.Time) timeline.Origin {
	if t.RaiseRevision {
		t.Origin.MinRevision = timeline.MinRevision(now, t.KnownRevision)
	}
	return t.Origin
}
