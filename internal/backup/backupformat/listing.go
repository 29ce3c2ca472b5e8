package backupformat

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

// Listing describes the contents of a store.
type Listing struct {
	// Backups holds the valid manifests, newest first.
	Backups []Manifest
	// Orphans holds the keys of data objects without a manifest. They belong to attempts that were interrupted or are
	// still running.
	Orphans []string
	// Broken holds the names of backups whose manifests are invalid.
	Broken []string
	// UnknownFormat holds the names of backups in a format that this build cannot read.
	UnknownFormat []string
}

// Sort orders backups newest first, and by name if their times are equal. It sorts the other lists alphabetically.
func (l *Listing) Sort() {
	slices.SortFunc(l.Backups, func(a, b Manifest) int {
		return cmp.Or(b.CreatedAt.Compare(a.CreatedAt), strings.Compare(a.Name, b.Name))
	})
	slices.Sort(l.Orphans)
	slices.Sort(l.Broken)
	slices.Sort(l.UnknownFormat)
}

// Latest returns, for each cluster that matches filter, the newest backup that started at or before notAfter. The
// result is sorted newest first. An empty field of filter matches every cluster, and a zero time means no limit.
// Clusters with the same name are distinguished by their UIDs.
func (l Listing) Latest(filter Cluster, notAfter time.Time) []Manifest {
	latest := map[Cluster]Manifest{}
	for _, b := range l.Backups {
		c := b.Cluster
		c.ID = "" // a restore changes the etcd cluster ID
		switch {
		case filter.Namespace != "" && c.Namespace != filter.Namespace, filter.Name != "" && c.Name != filter.Name, filter.UID != "" && c.UID != filter.UID:
		case !notAfter.IsZero() && b.CreatedAt.After(notAfter):
		case b.CreatedAt.After(latest[c].CreatedAt):
			latest[c] = b
		}
	}
	found := Listing{Backups: slices.Collect(maps.Values(latest))}
	found.Sort()
	return found.Backups
}
