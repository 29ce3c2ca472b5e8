package decision

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ForkTimeline describes the timeline that begins with existing data (decision 0064). A bootstrap from a backup, an
// in-place restore and a recovery from a survivor differ only in parent, the timeline of that data. It may be nil.
func ForkTimeline(c *state.Cluster, parent *timeline.Record) action.NewTimeline {
	last := c.Record.Timeline
	fork := action.NewTimeline{Origin: timeline.Origin{Parent: parent}, RaiseRevision: !c.KeepRevisions, KnownRevision: last.FirstRevision}
	restore := c.Record.Restore
	if !restore.InProgress() {
		return fork
	}
	fork.RaiseRevision, fork.KnownRevision = true, max(fork.KnownRevision, restore.LastRevision)
	fork.Origin.Request, fork.Origin.FromSurvivor = timeline.Request{Kind: "EtcdRestore", Name: restore.Name, UID: restore.UID}, restore.FromSurvivor
	if !restore.FromSurvivor && restore.FormerClusterID != 0 {
		if last.ID != restore.FormerClusterID { // The status was lost, and the old PVCs have only the ID.
			last = timeline.Record{ID: restore.FormerClusterID}
		}
		fork.Origin.Replaces = last.WithSuperseded()
	}
	return fork
}

// RecordFormed returns the action that records a cluster, with the timeline that its volumes have.
func RecordFormed(c *state.Cluster, id etcd.ClusterID) action.RecordFormed {
	return action.RecordFormed{ClusterID: id, Timeline: c.ReportedTimeline(id), AwaitsDataChoice: c.AwaitsDataChoiceAs(id)}
}
