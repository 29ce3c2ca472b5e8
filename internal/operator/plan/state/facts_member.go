package state

import (
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// What is true of one member, whatever the others do.

// Runs reports whether the member's etcd has joined its cluster, by its agent's word.
func (m Member) Runs() bool { return m.Agent != nil && m.Agent.State == memberapi.StateRunning }

// running is what the member's etcd says of itself; nil while it does not run.
func (m Member) running() *memberapi.Etcd {
	if !m.Runs() {
		return nil
	}
	return m.Agent.Etcd
}

// Healthy reports whether a member serves, by its agent and by its pod.
func (m Member) Healthy() bool {
	e := m.running()
	return e != nil && e.Ready && m.Ready
}

func (m Member) RefusesToStart() bool {
	return m.Agent != nil && m.Agent.State == memberapi.StateRefused
}

// IsCrashLooping reports whether Kubernetes says that the pod's process is crash-looping.
func (m Member) IsCrashLooping() bool {
	return m.Agent == nil && m.Problem != nil && m.Problem.Reason == reason.PodCrashLooping
}

// IsDiskStalled reports whether the member's disk does not answer.
func (m Member) IsDiskStalled() bool {
	return m.Agent != nil && m.Agent.Etcd != nil && m.Agent.Etcd.Stalled
}

// HasOutdatedCertificates reports whether the member would start with other certificates than it has now.
func (m Member) HasOutdatedCertificates() bool {
	return m.Trust == TrustAwaited || m.Trust == TrustOnDisk
}

// FailsTLSHandshake reports whether the pod answers, and it or the operator rejects the other's certificate.
func (m Member) FailsTLSHandshake() bool {
	return m.Agent == nil && m.AgentFailure.Cause == CauseTLSHandshake
}

// SeemsToRestart reports whether nothing listens in a pod, and its kubelet agrees. A firewall alone leaves the pod Ready.
func (m Member) SeemsToRestart() bool {
	return m.Agent == nil && !m.Ready && m.AgentFailure.Cause == CauseConnectionRefused
}

// IsLearner reports whether a learner believes in a leader, as it does for ever: it
// tells nobody's list, and is nobody's quorum.
func (m Member) IsLearner() bool { return m.Agent.Etcd != nil && m.Agent.Etcd.IsLearner }

// IsVoter reports whether a member that holds data counts for its cluster's quorum, by
// its own list.
func (m Member) IsVoter() bool {
	self, ok := m.Agent.Listed.ByID(AuthorizedMemberID(m))
	return ok && !self.IsLearner
}

func (m Member) HasFormedVolume() bool {
	return m.Agent != nil && m.Agent.Volume.Authorization != nil && m.Agent.Volume.Authorization.Formed
}

// waitsEmpty reports whether the agent waits on a volume that never held anything.
func (m Member) waitsEmpty() bool {
	return m.Agent != nil && m.Agent.State == memberapi.StateWaiting && m.Agent.Volume.ID != "" &&
		m.Agent.Volume.Contents == memberapi.ContentsEmpty && m.Agent.Volume.Authorization == nil
}

// keepsDeletedClaim reports whether a member's claim is gone as soon as its pod is.
func (m Member) keepsDeletedClaim() bool {
	return m.Pod == PodRunning && m.Claim != nil && m.Claim.Deleting && m.Claim.Member != 0
}

// LosesVolumeWithPod reports whether a member that runs has a volume that ends with
// its pod.
func LosesVolumeWithPod(m Member) bool { return m.Agent != nil && (m.Claim == nil || m.Claim.Deleting) }

func HasPVC(m Member) bool { return m.Claim != nil }

func PVCMemberID(m Member) etcd.MemberID {
	if m.Claim == nil {
		return 0
	}
	return m.Claim.Member
}

func AuthorizedMemberID(m Member) etcd.MemberID {
	if m.Agent == nil || m.Agent.Volume.Authorization == nil {
		return 0
	}
	return m.Agent.Volume.Authorization.MemberID
}

// ClusterName is the name of a member's EtcdCluster, and of its StatefulSet.
func (m Member) ClusterName() string {
	return strings.TrimSuffix(strings.TrimRight(string(m.Name), "0123456789"), "-")
}

// IsStuck reports whether a member has a trouble that does not end by itself.
func (m Member) IsStuck() bool { return m.Problem != nil && !m.Problem.Transient }

// FirstProblemReason returns the first trouble's reason; empty where there is none.
func FirstProblemReason(ms []Member) reason.Reason {
	for _, m := range ms {
		if m.Problem != nil {
			return m.Problem.Reason
		}
	}
	return ""
}

// CanAnswerClients reports whether a member may answer clients: not while it copies its
// database, and of one that is silent nobody knows whether it does.
func (m *Member) CanAnswerClients() bool {
	return m.Agent != nil && (m.Agent.Etcd == nil || !m.Agent.Etcd.Defragmenting)
}

// IsPinnedToNewVolume reports whether a pod cannot run on the node of a volume that Quorate made and no member has used.
func (m Member) IsPinnedToNewVolume() bool {
	c := m.Claim
	return c != nil && c.Member == 0 && !c.ByHand && !c.Inherited && m.Problem.Has(CauseVolumeNodeAffinity)
}

// CanJoin reports whether a member waits on an empty volume that stays.
func (m Member) CanJoin() bool { return m.waitsEmpty() && m.Claim != nil && !m.Claim.Deleting }

// WaitsOnNewVolume reports whether a pod runs on an empty volume whose claim names no member. The claim
// may be deleted already: the pod keeps it, and its node.
func (m Member) WaitsOnNewVolume() bool {
	return m.Pod == PodRunning && m.waitsEmpty() && m.Claim != nil && m.Claim.Member == 0
}

// IsBlockedByTopologySpread reports whether the scheduler keeps a member that may have data off a node because another member runs there.
func (m Member) IsBlockedByTopologySpread() bool {
	return m.Claim != nil && (m.Claim.Member != 0 || m.Claim.Inherited) && m.Problem.Has(CauseTopologySpread)
}

// IsLeaderless reports whether a member is up and finds no quorum, by its own
// word: then it is no fault of the operator's view that none answers. One that
// starts may be the only member, and be there in a moment: unless it knows of
// another voter by now.
func IsLeaderless(m Member) bool {
	if m.Agent == nil || m.Agent.Etcd == nil || m.Agent.Etcd.Leader != 0 {
		return false
	}
	a := m.Agent.Volume.Authorization
	alone := m.Agent.Etcd.Voters <= 1 && (a == nil || len(a.Members) == 1)
	return m.Agent.State == memberapi.StateRunning || m.Agent.State == memberapi.StateStarting && !alone
}

// MayBeFixedByNewSpec reports whether what the spec asks for now may be what a member that does not run lacks.
func (m Member) MayBeFixedByNewSpec() bool {
	return m.RestartChanges != "" && (m.RefusesToStart() || m.IsCrashLooping() || m.Pod == PodPending && m.IsStuck())
}

// HasUnreadPVC reports whether neither an annotation nor an agent says what a claim holds that is older than the EtcdCluster.
func (m Member) HasUnreadPVC() bool {
	return m.Claim != nil && m.Claim.Inherited && !m.Claim.Deleting && m.Agent == nil && m.VolumeLossEvidence == ""
}

// LacksMemberList reports whether a member has yet to say who is in its cluster.
func (m Member) LacksMemberList() bool { return len(m.Agent.Listed) == 0 && !m.IsLearner() }

// IsOpeningDatabase reports whether etcd is opening its database: it lists nobody yet.
func (m Member) IsOpeningDatabase() bool {
	return m.Agent.State == memberapi.StateStarting && len(m.Agent.Listed) == 0
}
