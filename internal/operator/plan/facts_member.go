package plan

import (
	"strings"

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

func (m Member) refuses() bool { return m.Agent != nil && m.Agent.State == memberapi.StateRefused }

// crashes reports whether Kubernetes says that the pod's process is crash-looping.
func (m Member) crashes() bool {
	return m.Agent == nil && m.Trouble != nil && m.Trouble.Reason == ReasonPodCrashLooping
}

// diskHangs reports whether the member's disk does not answer.
func (m Member) diskHangs() bool {
	return m.Agent != nil && m.Agent.Etcd != nil && m.Agent.Etcd.Stalled
}

// runsOnOtherCertificates reports whether the member would start with other certificates than it has now.
func (m Member) runsOnOtherCertificates() bool {
	return m.Trust == TrustAwaited || m.Trust == TrustOnDisk
}

// failsHandshake reports whether the pod answers, and it or the operator rejects the other's certificate.
func (m Member) failsHandshake() bool {
	return m.Agent == nil && strings.Contains(m.AgentError, "tls: ")
}

// seemsToRestart reports whether nothing listens in a pod, and its kubelet agrees. A firewall alone leaves the pod Ready.
func (m Member) seemsToRestart() bool {
	return m.Agent == nil && !m.Ready && m.AgentError == ConnectionRefused
}

// isLearner reports whether a learner believes in a leader, as it does for ever: it
// tells nobody's list, and is nobody's quorum.
func (m Member) isLearner() bool { return m.Agent.Etcd != nil && m.Agent.Etcd.IsLearner }

// votes reports whether a member that holds data counts for its cluster's quorum, by
// its own list.
func (m Member) votes() bool {
	self, ok := m.Agent.Listed.ByID(authorizedMember(m))
	return ok && !self.IsLearner
}

func (m Member) holdsFormedCluster() bool {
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

// claimLeaves reports whether a member that runs has a volume that ends with
// its pod.
func claimLeaves(m Member) bool { return m.Agent != nil && (m.Claim == nil || m.Claim.Deleting) }

func hasClaim(m Member) bool { return m.Claim != nil }

func claimMember(m Member) etcd.MemberID {
	if m.Claim == nil {
		return 0
	}
	return m.Claim.Member
}

func authorizedMember(m Member) etcd.MemberID {
	if m.Agent == nil || m.Agent.Volume.Authorization == nil {
		return 0
	}
	return m.Agent.Volume.Authorization.MemberID
}

// cluster is the name of a member's EtcdCluster, and of its StatefulSet.
func (m Member) cluster() string {
	return strings.TrimSuffix(strings.TrimRight(string(m.Name), "0123456789"), "-")
}
