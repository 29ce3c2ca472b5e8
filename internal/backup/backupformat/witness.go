package backupformat

import (
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Witness asks at a cold start whether the store has newer data than the members of Request.Cluster. It only reads.
type Witness struct {
	// Timeline is the one on the members' volumes.
	Timeline etcd.ClusterID `json:"timeline"`
	// Revision is the one that the members have, or zero. It shows where to look for the end of a long archive.
	Revision int64 `json:"revision,omitempty"`
	// Before, unless it is zero, ignores what the timeline has written after this time.
	Before time.Time `json:"before,omitzero"`
	// Exclude is that of a Selection. Timeline itself is never excluded as a whole.
	Exclude []string `json:"exclude,omitempty"`
}

// Testimony is the answer to a Witness. It counts only readable objects with the protection that the store demands.
type Testimony struct {
	// Revision is the highest revision in the timeline's backups and segments, or zero if it has none.
	Revision int64 `json:"revision,omitempty"`
	// Successor is the timeline that was last seen among those that have taken its place, or nil.
	Successor *Successor `json:"successor,omitempty"`
	// Unproven is a successor in the directory of another cluster, if the store demands no signature. Another tenant may have
	// written it, so it must stop nothing. It is nil if there is none, or if Successor is set.
	Unproven *Successor `json:"unproven,omitempty"`
}
