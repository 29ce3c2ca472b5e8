package memberapi

import "github.com/quorate/quorate/internal/lib/etcd"

// PathDefragment accepts a DefragmentRequest by POST and responds with a Report.
const PathDefragment = "/v1/defragment"

// DefragmentRequest asks a member to copy its database into a new file without the free pages. The agent responds
// immediately. Until the copy is complete, Etcd.Defragmenting is true and the member serves no client. The agent
// rejects the request if the IDs name another member, if the member is a learner or leads other voters, or if etcd is
// not running.
type DefragmentRequest struct {
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	// After is the last Defragmentation.Number that the operator has seen. It prevents a delayed request from starting
	// a second defragmentation.
	After int `json:"after"`
}

// Defragmentation is the result of the last defragmentation since the agent started.
type Defragmentation struct {
	Number  int     `json:"number"`          // sequence number, starting at 1
	Seconds float64 `json:"seconds"`         // how long the member served no client
	Error   string  `json:"error,omitempty"` // empty on success
	// Bytes is the size of the database afterwards.
	Bytes int64 `json:"bytes"`
	// Compacted is the value of Etcd.Compacted when the defragmentation started.
	Compacted int64 `json:"compacted"`
}
