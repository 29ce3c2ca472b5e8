package action

import "github.com/quorate/quorate/internal/lib/timeline"

// NewTimeline describes the timeline that a bootstrap or a survivor begins. It lacks the time, which must not be part
// of an action.
type NewTimeline struct {
	// Origin has no MinRevision. An empty Request stands for the EtcdCluster.
	Origin timeline.Origin
	// RaiseRevision is false only for an empty cluster, a move and a drill.
	RaiseRevision bool
	// KnownRevision is the highest revision that an earlier timeline is known to have reached.
	KnownRevision int64
}

// OriginFrom returns the origin to send to the agents. minRevision is [timeline.MinRevision] of KnownRevision.
func (t NewTimeline) OriginFrom(minRevision int64) timeline.Origin {
	if t.RaiseRevision {
		t.Origin.MinRevision = minRevision
	}
	return t.Origin
}
