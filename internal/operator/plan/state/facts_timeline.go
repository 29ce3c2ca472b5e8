package state

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// Timeline returns the record on the member's volume. It is zero if the agent reports none, or an invalid one.
func (m Member) Timeline() timeline.Record {
	if m.Agent != nil {
		if auth := m.Agent.Volume.Authorization; auth != nil && auth.Timeline.ID == auth.ClusterID && auth.Timeline.Validate() == nil {
			return auth.Timeline
		}
	}
	return timeline.Record{}
}

// ReportedTimeline returns the record of a timeline as a volume has it, or zero if no agent reports it.
func (o *Observation) ReportedTimeline(id etcd.ClusterID) timeline.Record {
	for _, m := range o.Members {
		if t := m.Timeline(); t.ID == id {
			return t
		}
	}
	return timeline.Record{}
}
