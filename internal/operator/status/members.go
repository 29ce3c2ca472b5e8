package status

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// members lists the members by pod name, never by their position in the
// member list: those that the list shows, those that the spec
// asks for, and whatever else still has a pod or a claim.
func members(v View) []v1alpha1.MemberStatus {
	o := v.Observation
	lead := leader(&o)
	var list []v1alpha1.MemberStatus
	for i, m := range o.Members {
		entry, listed := o.EntryOf(m)
		wanted := i < v.Desired.Replicas
		if !listed && !wanted && m.Pod == state.PodAbsent && m.Claim == nil {
			continue
		}
		s := v1alpha1.MemberStatus{Name: string(m.Name), ID: id(o, m, entry), Ready: m.Healthy()}
		switch {
		case listed:
			s.Role = role(m, entry, lead)
		case o.Record.ClusterID == 0, o.Etcd.QuorumReadOK && (wanted || awaits(m)):
			s.Role = v1alpha1.RoleJoining // without a member list nobody's role is known
		}
		if m.Runs() {
			if v, err := etcd.ParseVersion(m.Agent.Binary); err == nil {
				s.Version = v.String()
			}
		}
		s.Replaceable = slices.Contains(v.Decision.Replaceable, entry.ID)
		if !s.Ready {
			s.Message = bounds.Cut(whyNotReady(v, m, listed || wanted), 1024)
		}
		list = append(list, s)
	}
	return list
}

func role(m state.Member, entry etcd.Member, lead string) v1alpha1.MemberRole {
	switch {
	case string(m.Name) == lead:
		return v1alpha1.RoleLeader
	case entry.IsLearner && !entry.Started():
		return v1alpha1.RoleJoining
	case entry.IsLearner:
		return v1alpha1.RoleLearner
	default:
		return v1alpha1.RoleVoter
	}
}

// awaits reports whether a volume that holds nothing waits to be authorized.
func awaits(m state.Member) bool {
	return m.Agent != nil && m.Agent.State == memberapi.StateWaiting && m.Agent.Volume.Authorization == nil
}

// id is the member's ID by the member list. While there is none, the volume
// and then its claim are asked; one that the list does not show has none.
func id(o state.Observation, m state.Member, entry etcd.Member) string {
	switch {
	case entry.ID != 0:
		return entry.ID.String()
	case o.Etcd.QuorumReadOK && o.Record.ClusterID != 0:
		return ""
	case m.Agent != nil && m.Agent.Volume.Authorization != nil:
		return m.Agent.Volume.Authorization.MemberID.String()
	case m.Claim != nil && m.Claim.Member != 0:
		return m.Claim.Member.String()
	default:
		return ""
	}
}

// whyNotReady says why a member does not serve.
func whyNotReady(v View, m state.Member, counts bool) string {
	switch {
	case m.Pod == state.PodAbsent && v.Desired.Hibernated:
		return fmt.Sprintf("%s: it is stopped, because spec.hibernated is true", m.Name)
	case m.Pod == state.PodAbsent && m.VolumeLossEvidence != "":
		return fmt.Sprintf("%s: %s", m.Name, m.VolumeLossEvidence)
	case m.Pod == state.PodAbsent && !counts && (m.Claim.Inherited || m.Claim.ByHand) && !m.Claim.Deleting && v.Observation.Etcd.QuorumReadOK:
		return fmt.Sprintf("%s: it is not a member, and its PVC %q is kept", m.Name, m.Claim.Name)
	case m.Pod == state.PodAbsent && !counts && v.Observation.Etcd.QuorumReadOK:
		return fmt.Sprintf("%s: it is no longer a member, and its PVC %q is being deleted", m.Name, m.Claim.Name)
	default:
		return m.NotReadyMessage()
	}
}
