package backupformat

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// MaxLineages limits the lineages in a Result.
const MaxLineages = 8

// Relation is how a timeline in a store is related to that of a running cluster.
type Relation string

const (
	// Descendant is a timeline that continues the running one, so another cluster writes under its name.
	Descendant Relation = "Descendant"
	// Skipped is the parent of a cluster that was bootstrapped from elsewhere, with older data than the parent's newest backup here.
	Skipped Relation = "Skipped"
)

// Lineage describes the newest backup of a lineage or, with a Relation, of the timeline ID.
type Lineage struct {
	ID        etcd.ClusterID `json:"id"`
	Timeline  etcd.ClusterID `json:"timeline"`
	CreatedAt time.Time      `json:"createdAt"`
	Relation  Relation       `json:"relation,omitempty"`
}

// Lineages returns the timelines with a Relation to the running one, which may be zero, and then the lineages with the newest
// backups. The listing must be sorted. isBootstrapStore is true if the cluster's bootstrap reads this store.
func (l Listing) Lineages(running timeline.Record, isBootstrapStore bool) (found []Lineage) {
	add := func(id etcd.ClusterID, m Manifest, relation Relation) {
		if id != 0 && len(found) < MaxLineages && !slices.ContainsFunc(found, func(known Lineage) bool { return known.ID == id && known.Relation == relation }) {
			found = append(found, Lineage{id, m.Timeline.ID, m.CreatedAt, relation})
		}
	}
	skipped := l.findSkippedParent(running, isBootstrapStore)
	for _, m := range l.Backups {
		switch {
		case m.Timeline.Supersedes(running.ID):
			add(m.Timeline.ID, m, Descendant)
		case m.Timeline.ID == skipped && m.Revision > running.ForkRevision:
			add(m.Timeline.ID, m, Skipped)
		}
	}
	for _, m := range l.Backups {
		add(m.Timeline.Lineage, m, "")
	}
	return found
}

// findSkippedParent returns the parent of a bootstrapped timeline, or zero. It is also zero if the data came from this listing,
// because only a user can choose an older backup there.
func (l Listing) findSkippedParent(t timeline.Record, isBootstrapStore bool) etcd.ClusterID {
	if len(t.Ancestors) == 0 || t.Request.Kind != "EtcdCluster" || isBootstrapStore &&
		slices.ContainsFunc(l.Backups, func(m Manifest) bool { return m.Timeline.ID == t.Ancestors[0] && m.Revision <= t.ForkRevision }) {
		return 0
	}
	return t.Ancestors[0]
}
