package backupformat

import (
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Successor is a later timeline that has taken the place of another one.
type Successor struct {
	Timeline etcd.ClusterID `json:"timeline"`
	// Namespace and Cluster name its directory in the store. They differ from those of the other timeline after a move.
	Namespace string    `json:"namespace"`
	Cluster   string    `json:"cluster"`
	Began     time.Time `json:"began"`
	// LastSeen is the time of its last backup or segment.
	LastSeen time.Time `json:"lastSeen"`
	// ForkRevision is the last revision of the other timeline that it has, or zero if that is unknown or it has other data.
	ForkRevision int64 `json:"forkRevision,omitempty"`
	// Writes counts the revisions that the store has of it, and of the successors from which it descends.
	Writes int64 `json:"writes,omitempty"`
}

// Dir returns the directory of its backups, with a final slash.
func (s Successor) Dir() string { return s.Namespace + "/" + s.Cluster + "/" }
