// Package timeline identifies the history of a cluster's data.
//
// A timeline is a history in which each revision has one meaning. It begins with an empty cluster, or with a fork: a
// bootstrap from a backup, a move, an in-place restore, or a recovery from a survivor. Each of these forms a new etcd cluster,
// so etcd's cluster ID is the timeline's ID, and every client sees it in every response.
package timeline

import (
	"errors"
	"fmt"
	"math"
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
	// Recoveries counts the leading Ancestors that ended with a recovery from a survivor; see RecoveredFrom.
	Recoveries int32 `json:"recoveries,omitempty"`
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

// WithSuperseded returns the ID of this timeline and of those that it supersedes, for Origin.Replaces.
func (r Record) WithSuperseded() []etcd.ClusterID {
	return bounded([]etcd.ClusterID{r.ID}, r.Replaced, r.Ancestors)
}

// Ended returns the timeline that the move or the in-place restore which began this one has ended, or zero. Only this entry of
// Replaced is known to have ended: the others include the ancestors of that timeline, and the original of a copy is among those.
func (r Record) Ended() etcd.ClusterID {
	isInherited := len(r.Ancestors) > 0 && (r.Recoveries > 0 || r.Request.Kind == "EtcdCluster")
	if isInherited || len(r.Replaced) == 0 {
		return 0
	}
	return r.Replaced[0]
}

// IsMove reports whether the timeline began with the data and the revisions of another etcd.
func (r Record) IsMove() bool { return r.ForkRevision > 0 && !r.RaisesRevision() }

// BeganBy returns a time at which the timeline had begun, given one at which it was seen. The first revision of a fork is
// derived from its time; see MinRevision.
func (r Record) BeganBy(seen time.Time) time.Time {
	millis := r.FirstRevision / (RevisionsPerSecond / 1000)
	if r.RaisesRevision() && millis < seen.Sub(epoch).Milliseconds() {
		return epoch.Add(time.Duration(millis) * time.Millisecond)
	}
	return seen
}

// HadForkedAt reports whether a timeline that raises the revision had begun at this time. It errs towards false if the first
// revision was raised further than the clock demanded; see MinRevision.
func (r Record) HadForkedAt(unixMilli int64) bool {
	return r.FirstRevision/(RevisionsPerSecond/1000) <= unixMilli-epoch.UnixMilli()
}

// RecoveredFrom reports whether only recoveries from a survivor lead from the other timeline to this one. Volumes of
// both can then be in the same set of PVCs.
func (r Record) RecoveredFrom(other etcd.ClusterID) bool {
	i := slices.Index(r.Ancestors, other)
	return i >= 0 && i < int(r.Recoveries)
}

// maxNameLength is the length of the longest name of a Kubernetes object.
const maxNameLength = 253

// Validate returns an error for a record that is incomplete or too large. Records from stores and agents are untrusted.
func (r Record) Validate() error {
	switch {
	case r.ID == 0 || r.Lineage == 0:
		return errors.New("id or lineage is missing")
	case len(r.Ancestors) > MaxAncestors || len(r.Replaced) > MaxAncestors:
		return fmt.Errorf("more than %d earlier timelines are listed", MaxAncestors)
	case r.Supersedes(r.ID):
		return errors.New("the timeline supersedes itself")
	case r.ForkRevision < 0 || r.FirstRevision < r.ForkRevision:
		return fmt.Errorf("forkRevision %d is not between 0 and firstRevision %d", r.ForkRevision, r.FirstRevision)
	case r.FirstRevision > math.MaxInt64/4*3:
		return fmt.Errorf("firstRevision %d is too close to an overflow", r.FirstRevision)
	case max(len(r.Request.Kind), len(r.Request.Name), len(r.Request.UID)) > maxNameLength:
		return fmt.Errorf("a field of the request is longer than %d bytes", maxNameLength)
	}
	return nil
}

// RaisesRevision reports whether the timeline began above the revision of its data, with a compacted history.
func (r Record) RaisesRevision() bool { return r.FirstRevision > max(1, r.ForkRevision) }

// Fence returns the fence with which the timeline began if it was moved from another etcd. For a drill, it returns a fence
// that its data never has, and for all other timelines zero.
func (r Record) Fence() etcd.Fence {
	if !r.IsMove() {
		return 0
	}
	return etcd.FenceOf(r.Request.UID)
}

// Origin returns an origin from which Begin derives this record again. It resumes a bootstrap that only volumes remember.
func (r Record) Origin() Origin {
	o := Origin{Replaces: r.Replaced, FromSurvivor: r.Recoveries > 0, Request: r.Request}
	if r.RaisesRevision() {
		o.MinRevision = r.FirstRevision
	}
	if len(r.Ancestors) > 0 {
		o.Parent = &Record{ID: r.Ancestors[0], Lineage: r.Lineage, Ancestors: r.Ancestors[1:], Recoveries: max(0, r.Recoveries-1), FirstRevision: 1}
	}
	return o
}

// Origin is what the operator knows of a timeline before it begins. The agent completes it to a Record.
type Origin struct {
	// Parent is the timeline of the data. It is nil for an empty cluster, and for a snapshot file without a manifest.
	Parent *Record `json:"parent,omitempty"`
	// FromSurvivor is true if the data comes from a volume of the parent, and not from a backup.
	FromSurvivor bool `json:"fromSurvivor,omitempty"`
	// Replaces lists the timeline that an in-place restore ends, followed by those that it superseded.
	Replaces []etcd.ClusterID `json:"replaces,omitempty"`
	// MinRevision is the lowest allowed first revision; see MinRevision. Zero keeps the revisions and their history,
	// which only an empty cluster, a move and a drill do.
	MinRevision int64   `json:"minRevision,omitempty"`
	Request     Request `json:"request"`
}

// minRaise is the least distance from the revision of a fork's data to its first revision. A watch resumes at the
// revision after the last one that it saw, and etcd rejects it only if that is below the compaction revision.
const minRaise = 2

// Begin returns the record of the new timeline. forkRevision is the last revision of its data, or zero without data.
func (o Origin) Begin(id etcd.ClusterID, forkRevision int64) Record {
	r := Record{ID: id, Lineage: id, Replaced: bounded(o.Replaces), ForkRevision: forkRevision, FirstRevision: max(1, forkRevision), Request: o.Request}
	if o.MinRevision > 0 {
		r.FirstRevision = max(o.MinRevision, forkRevision+minRaise)
	}
	if p := o.Parent; p != nil {
		r.Lineage, r.Ancestors, r.Replaced = p.Lineage, bounded([]etcd.ClusterID{p.ID}, p.Ancestors), bounded(o.Replaces, p.Replaced)
		if o.FromSurvivor {
			r.Recoveries = min(p.Recoveries+1, MaxAncestors)
		}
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

// MinRevision returns the lowest first revision of a fork at this time. It is above every revision of a history that
// has ended, including unknown ones, if clocks are right and no cluster has sustained more than RevisionsPerSecond.
func MinRevision(now time.Time, highestKnown int64) int64 {
	if floor := now.Sub(epoch).Milliseconds() * (RevisionsPerSecond / 1000); floor-1 > highestKnown {
		return floor
	}
	// A clock is or was wrong, or the data was imported. Leave room for writes that were not observed.
	return min(highestKnown, math.MaxInt64/2) + 60*RevisionsPerSecond
}
