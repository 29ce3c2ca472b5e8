package state

import (
	"slices"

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

// FollowRecoveries returns the latest timeline that, according to the volumes, was recovered from the given one. Without
// such a recovery it returns the given timeline, of which only the ID may be known.
func (o *Observation) FollowRecoveries(id etcd.ClusterID) timeline.Record {
	latest := o.Record.Timeline
	if latest.ID != id {
		latest = o.ReportedTimeline(id)
		latest.ID = id
	}
	for i := range o.Members {
		if m := &o.Members[i]; m.HasFormedVolume() && m.Agent.Volume.Authorization.ClusterID != latest.ID && !m.HasForeignVolume() {
			if t := m.Timeline(); o.HasEndedBy(latest.ID, t) {
				latest = t
			}
		}
	}
	return latest
}

// HasEndedBy reports whether the recovery that led to successor has ended a timeline. It has not while a voter of that
// timeline has a leader: the voter's writes must not be discarded because of what another volume claims.
func (o *Observation) HasEndedBy(id etcd.ClusterID, successor timeline.Record) bool {
	return successor.RecoveredFrom(id) && !slices.ContainsFunc(o.Members, func(m Member) bool {
		status := m.etcdStatus()
		return status != nil && status.ClusterID == id && status.Leader != 0 && !status.IsLearner
	})
}

// PredatesRecovery reports whether a member's volume holds a timeline from which the recorded one was recovered.
func (o *Observation) PredatesRecovery(m Member) bool {
	current := &o.Record.Timeline
	return current.ID == o.Record.ClusterID && m.HasFormedVolume() && !m.HasForeignVolume() && current.RecoveredFrom(m.Agent.Volume.Authorization.ClusterID)
}
