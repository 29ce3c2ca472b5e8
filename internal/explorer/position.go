package explorer

import (
	"net/http"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Position is the state that a target serves now. The page polls it, and drops all that it has read when Timeline changes.
type Position struct {
	// Timeline is etcd's cluster ID. A restore, a recovery and a move each change it.
	Timeline etcd.ClusterID `json:"timeline"`
	Revision int64          `json:"revision"`
}

func (c *call) servePosition() error {
	position, err := c.followTimeline()
	if err == nil {
		sendJSON(c.w, http.StatusOK, position)
	}
	return err
}

// followTimeline reads the target's position, and drops what the server has kept of an earlier timeline.
func (c *call) followTimeline() (Position, error) {
	timeline, revision, err := c.connection.ReadPosition(c.r.Context())
	if err != nil {
		return Position{}, err
	}

	if previous := c.timeline.Swap(uint64(timeline)); previous != 0 && previous != uint64(timeline) {
		c.connections.discard(c.connection) // It has cached the members, their health and the user's permissions.
	}
	if c.resolved.Archive != nil {
		c.resolved.Archive.Follow(timeline)
	}
	return Position{Timeline: timeline, Revision: revision}, nil
}
