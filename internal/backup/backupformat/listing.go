package backupformat

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

// Listing is what lies in a store.
type Listing struct {
	// Backups are those whose manifests have been read, newest first.
	Backups []Manifest
	// Orphans are the keys of data without a manifest: of an attempt that was
	// broken off, or of one that still runs.
	Orphans []string
	// Broken are the names of backups whose manifests cannot be relied on.
	Broken []string
}

// Sort puts the newest first, and what is equally old in the order of names.
func (l *Listing) Sort() {
	slices.SortFunc(l.Backups, func(a, b Manifest) int {
		return cmp.Or(b.CreatedAt.Compare(a.CreatedAt), strings.Compare(a.Name, b.Name))
	})
	slices.Sort(l.Orphans)
	slices.Sort(l.Broken)
}

// Latest are the newest backups that were begun at or before a time: one of each cluster
// that matches, newest first. What is empty matches all; a zero time is now. Two clusters
// of one name have different UIDs.
func (l Listing) Latest(of Cluster, at time.Time) []Manifest {
	latest := map[Cluster]Manifest{}
	for _, b := range l.Backups {
		c := b.Cluster
		c.ID = "" // a restore gives a cluster another one
		switch {
		case of.Namespace != "" && c.Namespace != of.Namespace, of.Name != "" && c.Name != of.Name, of.UID != "" && c.UID != of.UID:
		case !at.IsZero() && b.CreatedAt.After(at):
		case b.CreatedAt.After(latest[c].CreatedAt):
			latest[c] = b
		}
	}
	found := Listing{Backups: slices.Collect(maps.Values(latest))}
	found.Sort()
	return found.Backups
}
