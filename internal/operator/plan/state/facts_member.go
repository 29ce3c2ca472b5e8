package state

import (
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// This file derives the facts about a single member that do not depend on other members.

// IsRunning reports whether the member's etcd has joined its cluster, according to the agent.
func (m Member) IsRunning() bool {
	return m.Agent != nil && m.Agent.State == memberapi.StateRunning
}

// etcdStatus returns the local status of the member's etcd, or nil if it is not running.
func (m Member) etcdStatus() *memberapi.Etcd {
	if !m.IsRunning() {
		return nil
	}
	return m.Agent.Etcd
}

// IsHealthy reports whether both etcd and its pod are ready.
func (m Member) IsHealthy() bool {
	status := m.etcdStatus()
	return status != nil && status.Ready && m.Ready
}

// RefusesToStart reports whether the agent refuses to start etcd. Agent.Reason has the cause.
func (m Member) RefusesToStart() bool {
	return m.Agent != nil && m.Agent.State == memberapi.StateRefused
}

// IsCrashLooping reports whether the agent does not answer and Kubernetes reports a crash loop.
func (m Member) IsCrashLooping() bool {
	return m.Agent == nil && m.Problem != nil && m.Problem.Reason == reason.PodCrashLooping
}

// IsDiskStalled reports whether the member's disk does not answer.
func (m Member) IsDiskStalled() bool {
	return m.Agent != nil && m.Agent.Etcd != nil && m.Agent.Etcd.Stalled
}

// HasOutdatedCertificates reports whether a restart would give the member different certificates.
func (m Member) HasOutdatedCertificates() bool {
	return m.Trust == TrustPending || m.Trust == TrustOnDisk
}

// FailsTLSHandshake reports whether the pod answers, and it or the operator rejects the other's certificate.
func (m Member) FailsTLSHandshake() bool {
	return m.Agent == nil && (m.AgentFailure.Cause == CauseTLSHandshake || m.AgentFailure.Cause == CauseCertificateTime)
}

// SeemsToRestart reports whether the pod refuses connections and is not Ready. A firewall alone would leave the pod Ready.
func (m Member) SeemsToRestart() bool {
	return m.Agent == nil && !m.Ready && m.AgentFailure.Cause == CauseConnectionRefused
}

// IsLearner reports whether the member's etcd runs as a learner. A learner never forgets its last leader, so it
// reports no member list, and its leader is no evidence of a quorum. Agent must not be nil.
func (m Member) IsLearner() bool { return m.Agent.Etcd != nil && m.Agent.Etcd.IsLearner }

// IsVoter reports whether a member with data is a voter according to its local member list. Agent must not be nil.
func (m Member) IsVoter() bool {
	self, ok := m.Agent.LocalMembers.ByID(AuthorizedMemberID(m))
	return ok && !self.IsLearner
}

// HasFormedVolume reports whether the agent confirms that its volume belongs to a formed cluster.
func (m Member) HasFormedVolume() bool {
	return m.Agent != nil && m.Agent.Volume.Authorization != nil && m.Agent.Volume.Authorization.Formed
}

// waitsOnEmptyVolume reports whether the agent waits on an empty volume that was never authorized.
func (m Member) waitsOnEmptyVolume() bool {
	return m.Agent != nil && m.Agent.State == memberapi.StateWaiting && m.Agent.Volume.ID != "" &&
		m.Agent.Volume.Contents == memberapi.ContentsEmpty && m.Agent.Volume.Authorization == nil
}

// hasDataOnDeletedPVC reports whether only the running pod keeps the member's deleted PVC in existence.
func (m Member) hasDataOnDeletedPVC() bool {
	return m.Pod == PodRunning && m.PVC != nil && m.PVC.Deleting && m.PVC.MemberID != 0
}

// LosesVolumeWithPod reports whether the agent answers, but its volume will be lost when the pod stops.
func LosesVolumeWithPod(m Member) bool { return m.Agent != nil && (m.PVC == nil || m.PVC.Deleting) }

// HasPVC reports whether the member has a PVC, even one that is being deleted.
func HasPVC(m Member) bool { return m.PVC != nil }

// PVCMemberID returns the member ID in the PVC's annotation, or zero if there is none.
func PVCMemberID(m Member) etcd.MemberID {
	if m.PVC == nil {
		return 0
	}
	return m.PVC.MemberID
}

// AuthorizedMemberID returns the member ID for which the volume is authorized, or zero if the agent reports none.
func AuthorizedMemberID(m Member) etcd.MemberID {
	if m.Agent == nil || m.Agent.Volume.Authorization == nil {
		return 0
	}
	return m.Agent.Volume.Authorization.MemberID
}

// ClusterName returns the name of the member's EtcdCluster, which is also the name of its StatefulSet.
func (m Member) ClusterName() string {
	return strings.TrimSuffix(strings.TrimRight(string(m.Name), "0123456789"), "-")
}

// HasLastingProblem reports whether the member has a problem that will not resolve itself.
func (m Member) HasLastingProblem() bool { return m.Problem != nil && !m.Problem.Transient }

// FirstProblemReason returns the reason of the first member that has a problem, or "" if none has.
func FirstProblemReason(members []Member) reason.Reason {
	for _, m := range members {
		if m.Problem != nil {
			return m.Problem.Reason
		}
	}
	return ""
}

// CanAnswerClients reports whether the member is known not to be defragmenting. It is false for an unreachable member,
// which may be defragmenting.
func (m *Member) CanAnswerClients() bool {
	return m.Agent != nil && (m.Agent.Etcd == nil || !m.Agent.Etcd.Defragmenting)
}

// IsPinnedToNewVolume reports whether the pod cannot be scheduled on the node of its volume, which Quorate created and
// no member has used. It is false for a cordoned node; see Eviction.
func (m Member) IsPinnedToNewVolume() bool {
	pvc := m.PVC
	return pvc != nil && pvc.MemberID == 0 && !pvc.UserCreated && !pvc.Inherited && m.Problem.Has(CauseVolumeNodeAffinity) && !m.IsTiedToCordonedNode()
}

// CanJoin reports whether the member waits on an empty volume whose PVC is not being deleted.
func (m Member) CanJoin() bool { return m.waitsOnEmptyVolume() && m.PVC != nil && !m.PVC.Deleting }

// WaitsOnNewVolume reports whether the pod runs on an empty volume whose PVC names no member. This includes a deleted
// PVC, because the pod still holds the PVC and occupies its node.
func (m Member) WaitsOnNewVolume() bool {
	return m.Pod == PodRunning && m.waitsOnEmptyVolume() && m.PVC != nil && m.PVC.MemberID == 0
}

// IsBlockedByTopologySpread reports whether the scheduler keeps a member that may have data off a node because another member runs there.
func (m Member) IsBlockedByTopologySpread() bool {
	return m.PVC != nil && (m.PVC.MemberID != 0 || m.PVC.Inherited) && m.Problem.Has(CauseTopologySpread)
}

// IsLeaderless reports whether the member is up and reports that it has no leader. In that case, a failed quorum read
// is not just a connection problem of the operator. A starting member counts only if it knows of another voter,
// because a single member is about to elect itself.
func IsLeaderless(m Member) bool {
	if m.Agent == nil || m.Agent.Etcd == nil || m.Agent.Etcd.Leader != 0 {
		return false
	}
	auth := m.Agent.Volume.Authorization
	isOnlyVoter := m.Agent.Etcd.Voters <= 1 && (auth == nil || len(auth.Members) == 1)
	return m.Agent.State == memberapi.StateRunning || m.Agent.State == memberapi.StateStarting && !isOnlyVoter
}

// MayBeFixedByNewSpec reports whether the member cannot run, and has pending spec changes that may fix that.
func (m Member) MayBeFixedByNewSpec() bool {
	return m.RestartChanges != "" && (m.RefusesToStart() || m.IsCrashLooping() || m.Pod == PodPending && m.HasLastingProblem() && !m.IsTiedToCordonedNode())
}

// HasUnreadPVC reports whether the PVC is older than the EtcdCluster, and neither an annotation nor an agent has
// identified its contents. An agent reports no volume ID if it cannot read the volume, as in an unknown format.
func (m Member) HasUnreadPVC() bool {
	isUnread := m.Agent == nil || m.Agent.Volume.ID == ""
	return m.PVC != nil && m.PVC.Inherited && !m.PVC.Deleting && isUnread && m.VolumeLossEvidence == ""
}

// LacksMemberList reports whether the agent has yet to report its local member list. Agent must not be nil.
func (m Member) LacksMemberList() bool { return len(m.Agent.LocalMembers) == 0 && !m.IsLearner() }

// IsOpeningDatabase reports whether etcd is starting and has not loaded its member list yet. Agent must not be nil.
func (m Member) IsOpeningDatabase() bool {
	return m.Agent.State == memberapi.StateStarting && len(m.Agent.LocalMembers) == 0
}

// IsRestartingNormally reports whether the pod is stopping or starting, and Kubernetes reports no problem with it.
func (m Member) IsRestartingNormally() bool {
	return m.Problem == nil && (m.Pod != PodRunning || m.PodIsNew && !m.Ready)
}
