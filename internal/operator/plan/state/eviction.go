package state

import "github.com/quorate/quorate/api/reason"

// Eviction describes a member that left a serving cluster, and cannot return because its local volume is on a cordoned
// node. Its data is intact, so DataVerdict ignores it. The member may also be a learner, or have yet to be added.
type Eviction struct {
	// Since is the start of the grace period, in Unix seconds.
	Since int64
	// Deadline is the end of the grace period, formatted for messages. Expired is true from then on.
	Deadline string
	Expired  bool
	// PlacementObstacle is a message clause that explains why no node is known to take the pod and a new volume. It is
	// empty if one is, or if Desired.KeepEvictedMembers is true.
	PlacementObstacle string
}

// IsTiedToCordonedNode reports whether the pod cannot be scheduled because its local volume is on a cordoned node.
func (m Member) IsTiedToCordonedNode() bool {
	return m.Problem != nil && m.Problem.Reason == reason.VolumeOnCordonedNode
}

// IsInGracePeriod reports whether the member was evicted, and its node still has time to return.
func (m Member) IsInGracePeriod() bool { return m.Eviction != nil && !m.Eviction.Expired }

// IsPastGracePeriod reports whether the member was evicted, and its node has not returned in time.
func (m Member) IsPastGracePeriod() bool { return m.Eviction != nil && m.Eviction.Expired }
