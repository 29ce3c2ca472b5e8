package simcluster

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// WaitingReport returns the report of an agent that waits on an empty volume.
func WaitingReport(name etcd.MemberName, volumeID string) memberapi.Report {
	return memberapi.Report{
		Member: name, State: memberapi.StateWaiting, Binary: "3.7.3", Volume: memberapi.Volume{ID: volumeID, Contents: memberapi.ContentsEmpty},
	}
}

// RunEtcd changes a report to that of a healthy member with this authorization on its volume.
func RunEtcd(r *memberapi.Report, a memberapi.Authorization, leader etcd.MemberID) {
	r.State, r.Volume.Contents, r.Volume.Authorization = memberapi.StateRunning, memberapi.ContentsData, &a
	r.Etcd = &memberapi.Etcd{
		ClusterID: a.ClusterID, MemberID: a.MemberID, Leader: leader, Term: 2, Index: 10, AppliedIndex: 10, Revision: 5, Version: "3.7.0", Ready: true,
	}
}

// FollowCluster updates the role and the readiness in a report from the member list and the leader, which is zero
// without a quorum. A member that is no longer listed stops. The result is whether the report has changed.
func FollowCluster(r *memberapi.Report, members etcd.Members, leader etcd.MemberID) (changed bool) {
	if r.Etcd == nil {
		return false
	}

	entry, isListed := members.ByID(r.Etcd.MemberID)
	if !isListed {
		r.State, r.Etcd, r.Message = memberapi.StateRemoved, nil, "The cluster has removed this member."
		return true
	}

	isBootstrapping := r.Volume.Authorization != nil && !r.Volume.Authorization.Formed
	ready := !entry.IsLearner && !isBootstrapping && leader != 0
	changed = r.Etcd.Leader != leader || r.Etcd.IsLearner != entry.IsLearner || r.Etcd.Ready != ready
	r.Etcd.Leader, r.Etcd.IsLearner, r.Etcd.Ready = leader, entry.IsLearner, ready
	return changed
}

// IsReady reports whether a member with this report passes its readiness probe.
func IsReady(r memberapi.Report) bool { return r.Etcd != nil && r.Etcd.Ready }
