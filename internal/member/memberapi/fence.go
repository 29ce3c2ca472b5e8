package memberapi

import "github.com/quorate/quorate/internal/lib/etcd"

// PathOpen accepts an OpenRequest by POST and responds with a Report. The request is idempotent.
const PathOpen = "/v1/open"

// OpenRequest lifts the fence with which a moved cluster has started, for all members. Afterwards every lease has its whole TTL.
// The agent rejects the request unless it is the leader, and Fence is that of its timeline.
type OpenRequest struct {
	ClusterID etcd.ClusterID `json:"clusterID"`
	Fence     etcd.Fence     `json:"fence"`
}
