package state

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// LossEvidence returns a message clause with the evidence that a member's data is permanently lost, or "" if there is
// none. Being unreachable is never evidence, however long it lasts.
func (c *Cluster) LossEvidence(member ListedMember) string {
	switch replica := member.Replica; {
	case replica == nil, c.ReplicaAtOtherPeerURL(member) != nil:
		return ""
	case c.HasCorruptAlarm(member.Entry.ID):
		return "a CORRUPT alarm names it"
	case replica.Agent != nil:
		return c.lossEvidenceFromAgent(member, replica)
	case c.MemberToReplace == member.Entry.ID:
		return "it does not answer, and the annotation etcd.quorate.dev/replace declares it lost"
	default:
		_, evidence := c.DataVerdict(*replica)
		return evidence
	}
}

// HasCorruptAlarm reports whether a CORRUPT alarm is raised for the member.
func (c *Cluster) HasCorruptAlarm(id etcd.MemberID) bool {
	return slices.Contains(c.CorruptAlarms(), id)
}

// lossEvidenceFromAgent is LossEvidence for a member whose agent answers.
func (c *Cluster) lossEvidenceFromAgent(member ListedMember, replica *Member) string {
	auth := replica.Agent.Volume.Authorization
	switch verdict, evidence := c.DataVerdict(*replica); {
	case replica.HasForeignVolume() && c.MemberToReplace != member.Entry.ID:
		return ""
	case verdict == VerdictLost:
		return evidence
	case c.isOutdatedAlone(*replica) && !c.MayBeMigrated(*replica):
		return "its volume is a copy, or has older data than the cluster had"
	case c.HasCorruptKeys(member.Entry.ID):
		return "two comparisons found that its data differs from that of the other members, and it was the same before"
	case replica.Agent.State == memberapi.StateStopping:
		return ""
	case verdict == VerdictEmpty && !c.isExpectedToBeEmpty(member, replica):
		return evidence
	case auth != nil && auth.MemberID != member.Entry.ID:
		return fmt.Sprintf("its volume holds the data of another member, ID %s", auth.MemberID)
	case !replica.IsRunning() && c.MemberToReplace == member.Entry.ID:
		return "the annotation etcd.quorate.dev/replace declares it lost"
	default:
		return ""
	}
}

// isOutdatedAlone reports whether a member is held for its own volume, and the leader has all of its writes.
func (c *Cluster) isOutdatedAlone(m Member) bool {
	finding := m.Provenance().Finding
	leader, hasLeader := c.LeadingMember()
	return m.IsHeld() && finding != nil && finding.Alone && hasLeader && leader.Revision() >= m.Revision()
}

// HasCorruptKeys reports whether hash comparisons prove that the member's keys are wrong. See IsOutvoted.
func (c *Cluster) HasCorruptKeys(id etcd.MemberID) bool {
	_, corrupt := c.IsOutvoted(id)
	return corrupt
}

// isExpectedToBeEmpty reports whether the member has yet to start on this empty volume: it is a learner that was added
// for the volume, or a late member of the bootstrap.
func (c *Cluster) isExpectedToBeEmpty(member ListedMember, replica *Member) bool {
	auth := replica.Agent.Volume.Authorization
	if member.Entry.Started() || replica.Agent.State != memberapi.StateWaiting || auth != nil && auth.ClusterID != c.Record.ClusterID {
		return false
	}
	if member.Entry.IsLearner {
		joining := c.Record.JoiningLearner
		return joining == nil || joining.ID != member.Entry.ID || joining.VolumeID == replica.Agent.Volume.ID
	}
	bootstrap := c.Record.Bootstrap
	if bootstrap == nil || !c.WasBootstrappedBy(bootstrap) {
		return false
	}
	grantedID, ok := bootstrap.GrantedVolumeID(replica.Name)
	return ok && grantedID == replica.Agent.Volume.ID
}

// IsDataLossConfirmed reports whether the agent proves that etcd can never start on its data again, because two starts
// found the same damage. All other reasons to refuse a start can be fixed. A report of a corrupt WAL is not trusted
// unless it also describes the database, which may be intact.
func (m Member) IsDataLossConfirmed() bool {
	return m.reportsDataLoss() && m.Agent.Confirmed && (m.Agent.Database != nil || m.Agent.Reason != memberapi.ReasonCorruptWAL)
}

// reportsDataLoss reports whether the agent considers its data lost or corrupt, with or without confirmation.
func (m Member) reportsDataLoss() bool {
	if !m.RefusesToStart() {
		return false
	}
	switch m.Agent.Reason {
	case memberapi.ReasonCorruptWAL, memberapi.ReasonCorruptDatabase, memberapi.ReasonDataLost:
		return true
	default:
		return false
	}
}

// IsDataLossSuspected reports whether a single start of the pod found the data lost or corrupt, or the whole volume empty.
func (m Member) IsDataLossSuspected() bool {
	return m.RefusesToStart() && m.Agent.Reason == memberapi.ReasonSuspectedDataLoss || m.SeemsEmptied() && m.Agent.Volume.RestartWouldCount
}

// SeemsEmptied reports whether a single start of the pod found an empty volume, although the PVC held a member before.
// A disk that the node mounts late looks the same.
func (m Member) SeemsEmptied() bool {
	return m.Agent != nil && m.Agent.State == memberapi.StateWaiting && m.Agent.Volume.EmptyStarts == 1 &&
		m.PVC != nil && m.PVC.MemberID != 0 && !m.PVC.Deleting
}

// HasForeignVolume reports whether the volume belongs to another pod. It may store the only copy of that pod's data,
// so it is deleted only after the user has declared the member lost that should be on it.
func (m Member) HasForeignVolume() bool {
	return m.RefusesToStart() && m.Agent.Reason == memberapi.ReasonCopiedVolume
}

// HasForeignPVC reports whether the PVC is bound to another pod's volume, according to a current or an earlier report
// of the agent.
func (m Member) HasForeignPVC() bool {
	return m.PVC != nil && (m.HasForeignVolume() || m.PVC.ForeignVolume)
}
