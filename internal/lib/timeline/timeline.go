// Package timeline identifies the history of a cluster's data.
//
// A timeline is a history in which each revision has one meaning. It begins with an empty cluster, or with a fork: a
// bootstrap from a backup, an in-place restore, or a recovery from a survivor. Each of these forms a new etcd cluster,
// so etcd's cluster ID is the timeline's ID, and every client sees it in every response.
package timeline

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// MaxAncestors limits the size of a Record.
const MaxAncestors = 32

// Record describes a timeline. It is stored on every volume and in every backup's manifest, and never changes.
type Record struct {
	// ID is the etcd cluster ID.
	ID etcd.ClusterID `json:"id"`
	// Lineage is the ID of the first timeline from which this one descends. It equals ID if there is no parent.
	Lineage etcd.ClusterID `json:"lineage"`
	// Ancestors lists the parent, its parent, and so on, up to MaxAncestors. A timeline without a backup therefore
	// leaves no gap in a store's history.
	Ancestors []etcd.ClusterID `json:"ancestors,omitempty"`
	// Replaced lists the timelines that in-place restores of this timeline or of its ancestors have ended, newest first,
	// up to MaxAncestors. They are no ancestors if an earlier or a foreign backup was restored.
	Replaced []etcd.ClusterID `json:"replaced,omitempty"`
	// ForkRevision is the last revision of the data with which the timeline began, or zero if it began empty.
	ForkRevision int64 `json:"forkRevision,omitempty"`
	// FirstRevision is the revision at which the timeline began to serve.
	FirstRevision int64   `json:"firstRevision"`
	Request       Request `json:"request"`
}

// Request is the object that asked for a timeline: an EtcdCluster or an EtcdRestore.
type Request struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
	UID  string `json:"uid"`
}

// Supersedes reports whether the other timeline is an ancestor of this one, or was replaced on the way to it.
func (r Record) Supersedes(other etcd.ClusterID) bool {
	return slices.Contains(r.Ancestors, other) || slices.Contains(r.Replaced, other)
}

// Origin is what the operator knows of a timeline before it begins. The agent completes it to a Record.
type Origin struct {
	// Parent is the timeline of the data. It is nil for an empty cluster, and for a snapshot file without a manifest.
	Parent *Record `json:"parent,omitempty"`
	// Replaces lists the timeline that an in-place restore ends, followed by those that it superseded.
	Replaces []etcd.ClusterID `json:"replaces,omitempty"`
	// MinRevision is the lowest allowed first revision; see MinRevision. Zero keeps the revisions and their history,
	// which only an empty cluster and a drill do.
	MinRevision int64   `json:"minRevision,omitempty"`
	Request     Request `json:"request"`
}

// Begin returns the record of the new timeline. forkRevision is the last revision of its data, or zero without data.
func (o Origin) Begin(id etcd.ClusterID, forkRevision int64) Record {
	r := Record{ID: id, Lineage: id, Replaced: bounded(o.Replaces), ForkRevision: forkRevision, FirstRevision: max(1, forkRevision), Request: o.Request}
	if o.MinRevision > 0 {
		r.FirstRevision = max(o.MinRevision, forkRevision+1)
	}
	if p := o.Parent; p != nil {
		r.Lineage, r.Ancestors, r.Replaced = p.Lineage, bounded([]etcd.ClusterID{p.ID}, p.Ancestors), bounded(o.Replaces, p.Replaced)
	}
	return r
}

// bounded returns the first MaxAncestors distinct IDs.
func bounded(lists ...[]etcd.ClusterID) (ids []etcd.ClusterID) {
	for _, id := range slices.Concat(lists...) {
		if len(ids) < MaxAncestors && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// RevisionsPerSecond exceeds any sustained write rate of etcd. Revisions stay below 10^14 for 30 years, which clients
// in Lua and JavaScript need.
const RevisionsPerSecond = 100_000

var epoch = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

// MinRevision returns the lowest first revision of a fork at this time. It is above every revision of a lost history,
// including unknown ones, if clocks are right and no cluster has sustained more than RevisionsPerSecond.
func MinRevision(now time.Time, highestKnown int64) int64 {
	return max(highestKnown+1, (now.Unix()-epoch.Unix()+1)*RevisionsPerSecond)
}
