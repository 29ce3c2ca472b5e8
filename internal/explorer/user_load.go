package explorer

import (
	"net/http"
	"time"

	"github.com/quorate/quorate/internal/explorer/health"
)

// LoadSample has the members' counters for each user at one time. They are not summed, because each restarts with its member.
type LoadSample struct {
	Time    time.Time    `json:"time"`
	Members []MemberLoad `json:"members"`
}

// MemberLoad is the load on one member.
type MemberLoad struct {
	Name string `json:"name"`
	// Users has the same names as AuthUser. It is empty if the member was not reached, or does not count by user.
	Users map[string]health.UserLoad `json:"users,omitempty"`
}

// serveUserLoad responds with a recent LoadSample. Unlike the list of users, it adds nothing to etcd's log, so pages may poll it.
func (c *call) serveUserLoad() error {
	sample, err := c.sampleHealth()
	if err != nil {
		return err
	}
	result := LoadSample{Time: sample.Time}
	for _, member := range sample.Members {
		users := map[string]health.UserLoad{}
		for name, load := range member.Users {
			users[encodeName(name)] = load
		}
		result.Members = append(result.Members, MemberLoad{member.Name, users})
	}
	sendJSON(c.w, http.StatusOK, result)
	return nil
}
