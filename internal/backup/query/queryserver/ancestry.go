package queryserver

import (
	"math"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// findLastKept returns the last revision of a timeline whose write is in the history of the cluster's current data. A restore
// or a recovery has discarded all later writes of that timeline. If a record is missing, it errs towards a later revision.
func (a *clusterArchive) findLastKept(l listing, id etcd.ClusterID) int64 {
	if id == a.Timelines[0] || a.Fork.Revision == 0 {
		return math.MaxInt64
	}

	child := timeline.Record{Ancestors: a.Fork.Ancestors, ForkRevision: a.Fork.Revision}
	for range timeline.MaxAncestors { // Records come from the store, and may form a cycle.
		// A snapshot file and a move have no ancestors, but their data can be that of any earlier timeline.
		if len(child.Ancestors) == 0 || child.Ancestors[0] == id {
			break
		}

		parent, isKnown := l.findTimeline(child.Ancestors[0])
		if !slices.Contains(child.Ancestors, id) && !parent.Supersedes(id) {
			return 0 // The timeline is a side branch, or the data is that of another cluster.
		}
		if !isKnown {
			break
		}
		child = parent
	}
	return child.ForkRevision
}

// findTimeline returns the record of a timeline that has a backup. The archive of a timeline begins with one.
func (l listing) findTimeline(id etcd.ClusterID) (timeline.Record, bool) {
	for _, m := range l.backups {
		if m.Timeline.ID == id {
			return m.Timeline, true
		}
	}
	return timeline.Record{}, false
}
