// Package membership decides which member joins, leaves or leads: scaling, the replacement of lost, evicted or corrupt
// members, and moves of leadership. It changes the member list one entry at a time, and only if a quorum remains.
//
// Two rules need no quorum, because they bring it back: [RevertManualScaleDown] and [FreeNodeForMember].
//
// It also compares the members' key hashes, and reports members that are unhealthy or went back in time. Later packages
// take a voter out of service through [DrainVoter].
package membership
