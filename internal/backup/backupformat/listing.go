package backupformat

import (
	"cmp"
	"slices"
	"strings"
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
