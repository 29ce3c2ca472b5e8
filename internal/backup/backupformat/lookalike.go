package backupformat

import "time"

// LookAlikes is what a store has under a cluster's name in other namespaces, and under other names in its own.
// It is read only if the selected cluster has no backup.
type LookAlikes struct {
	// Accepted has the clusters with a backup that the store's keys accept.
	Accepted []LookAlike `json:"accepted,omitempty"`
	// Siblings names some of the other clusters that have a directory in the selected namespace.
	Siblings []string `json:"siblings,omitempty"`
	// HasOthers is true if there are more, which stay unnamed: they have other keys, cannot be read, or do not fit into a Result.
	HasOthers bool `json:"hasOthers,omitempty"`
	// Incomplete is true if the store has refused to list other namespaces.
	Incomplete bool `json:"incomplete,omitempty"`
}

// LookAlike is a cluster that has written backups under a name that is searched for.
type LookAlike struct {
	Namespace string `json:"namespace"`
	Cluster   string `json:"cluster"`
	// LastBackup is when its newest accepted backup started.
	LastBackup time.Time `json:"lastBackup"`
}

// String returns NAMESPACE/NAME.
func (l LookAlike) String() string { return l.Namespace + "/" + l.Cluster }
