package snapshot

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

// Orphan is data without a manifest: an attempt that was broken off, or one
// that still runs.
type Orphan struct {
	// Key is the object's name in the store, below its prefix.
	Key string
	// Name is that of the backup that it was to be.
	Name string
	// Size is in bytes.
	Size int64
	// ModTime is when the store got it.
	ModTime time.Time
}

// Broken is a manifest that cannot be relied on.
type Broken struct {
	Name    string
	Message string
}

// Listing is what lies in a store.
type Listing struct {
	// Backups are those whose manifests have been read, newest first.
	Backups []Manifest
	Orphans []Orphan
	Broken  []Broken
}

// Sort puts the newest first, and what is equally old in the order of names.
func (l *Listing) Sort() {
	slices.SortFunc(l.Backups, func(a, b Manifest) int {
		return cmp.Or(b.CreatedAt.Compare(a.CreatedAt), strings.Compare(a.Name, b.Name))
	})
	slices.SortFunc(l.Orphans, func(a, b Orphan) int { return strings.Compare(a.Key, b.Key) })
	slices.SortFunc(l.Broken, func(a, b Broken) int { return strings.Compare(a.Name, b.Name) })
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
