package backupformat

// Listing describes the backups in a directory of a store.
type Listing struct {
	// Backups holds the valid manifests, newest first.
	Backups []Manifest
	// HasUnreadable is true if there are further backups, whose manifests cannot be read.
	HasUnreadable bool
}
