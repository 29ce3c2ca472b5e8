package memberapi

// PathUserSpace answers GET with a UserSpace. It is no part of the Report, whose lists are too short for all users. An agent without this
// path responds with status 404, and enforces neither limits on space nor limits on reads.
const PathUserSpace = "/v1/user-space"

// UserSpace is the space that the users with a space limit take.
type UserSpace struct {
	// UsedBytes is the size of the live keys and values that a user may write, by its name in etcd. It lacks the users that the member
	// has not measured yet, and is empty while etcd does not run.
	UsedBytes map[string]int64 `json:"usedBytes,omitempty"`
}
