package state

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// LossEvidence is the evidence that a listed member's data is gone for good, as a
// clause for people; empty when there is none. Unknown is not dead: silence,
// however long, is no evidence.
func (w *Cluster) LossEvidence(s ListedMember) string {
	switch m := s.Replica; {
	case m == nil, w.ReplicaAtOtherPeerURL(s) != nil:
		return ""
	case w.HasCorruptAlarm(s.Entry.ID):
		return "a CORRUPT alarm names it"
	case m.Agent != nil:
		return w.lossByAgent(s, m)
	case w.Replace == s.Entry.ID:
		return "it does not answer, and the annotation etcd.quorate.dev/replace declares it lost"
	default:
		_, why := w.DataVerdict(*m)
		return why
	}
}

func (w *Cluster) HasCorruptAlarm(id etcd.MemberID) bool {
	return slices.Contains(w.Corrupt(), id)
}

// lossByAgent takes the word of the agent that holds the member's volume.
func (w *Cluster) lossByAgent(s ListedMember, m *Member) string {
	a := m.Agent.Volume.Authorization
	switch found, why := w.DataVerdict(*m); {
	case m.HasForeignVolume() && w.Replace != s.Entry.ID:
		return ""
	case found == VerdictLost:
		return why
	case w.HasCorruptKeys(s.Entry.ID):
		return "two comparisons found that its data differs from that of the other members, and it was the same before"
	case m.Agent.State == memberapi.StateStopping:
		return ""
	case found == VerdictEmpty && !w.expected(s, m):
		return why
	case a != nil && a.MemberID != s.Entry.ID:
		return fmt.Sprintf("its volume holds the data of another member, ID %s", a.MemberID)
	case !m.Runs() && w.Replace == s.Entry.ID:
		return "the annotation etcd.quorate.dev/replace declares it lost"
	default:
		return ""
	}
}

func (w *Cluster) HasCorruptKeys(id etcd.MemberID) bool {
	_, wrong := w.IsOutvoted(id)
	return wrong
}

// expected reports whether an empty volume is just the one that shall bear the
// member: a learner that was added for it, or a late member of the bootstrap.
func (w *Cluster) expected(s ListedMember, m *Member) bool {
	a := m.Agent.Volume.Authorization
	if s.Entry.Started() || m.Agent.State != memberapi.StateWaiting || a != nil && a.ClusterID != w.Record.ClusterID {
		return false
	}
	if s.Entry.IsLearner {
		j := w.Record.Joining
		return j == nil || j.ID != s.Entry.ID || j.VolumeID == m.Agent.Volume.ID
	}
	b := w.Record.Bootstrap
	if b == nil || !w.WasBootstrappedBy(b) {
		return false
	}
	granted, ok := b.GrantedVolumeID(m.Name)
	return ok && granted == m.Agent.Volume.ID
}

// IsDataLossConfirmed reports whether the agent proves that etcd can never start on its data again: two
// starts found the same. The other refusals name something that can be fixed. Who does not tell
// what is left beside a corrupt log, as an older release, is not believed.
func (m Member) IsDataLossConfirmed() bool {
	return m.saysGone() && m.Agent.Confirmed && (m.Agent.Database != nil || m.Agent.Reason != memberapi.ReasonCorruptWAL)
}

// saysGone reports whether the agent says so, verified or not.
func (m Member) saysGone() bool {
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

// IsDataLossSuspected reports whether one start of the pod has found the data lost, corrupt, or gone
// with all that was on the volume.
func (m Member) IsDataLossSuspected() bool {
	return m.RefusesToStart() && m.Agent.Reason == memberapi.ReasonSuspectedDataLoss || m.SeemsEmptied() && m.Agent.Volume.Again
}

// SeemsEmptied reports whether one start of the pod has found nothing on the volume of a
// claim that held a member. A disk that its node mounts late looks like that too.
func (m Member) SeemsEmptied() bool {
	return m.Agent != nil && m.Agent.State == memberapi.StateWaiting && m.Agent.Volume.Starts == 1 &&
		m.Claim != nil && m.Claim.Member != 0 && !m.Claim.Deleting
}

// HasForeignVolume reports whether the volume belongs to another pod. It may hold that one's only data,
// so it is deleted only when a person has declared the member lost that should be on it.
func (m Member) HasForeignVolume() bool {
	return m.RefusesToStart() && m.Agent.Reason == memberapi.ReasonCopiedVolume
}

// HasForeignPVC reports whether a member's claim has another pod's volume, as the agent says or has said.
func (m Member) HasForeignPVC() bool {
	return m.Claim != nil && (m.HasForeignVolume() || m.Claim.Foreign)
}
