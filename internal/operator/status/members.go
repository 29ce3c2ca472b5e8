package status

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// buildMemberStatuses returns an entry for each member that is in the member list, is desired by the spec, or still
// has a pod or PVC. Entries are identified by pod name, never by their position in the member list.
func buildMemberStatuses(v View, leaderName string) []v1alpha1.MemberStatus {
	o := v.Observation
	var statuses []v1alpha1.MemberStatus
	for i, m := range o.Members {
		entry, listed := o.EntryOf(m)
		desired := i < v.Desired.Replicas
		if !listed && !desired && m.Pod == state.PodAbsent && m.PVC == nil {
			continue
		}
		s := v1alpha1.MemberStatus{Name: string(m.Name), ID: resolveMemberID(o, m, entry), Ready: m.IsHealthy(), AgentVersion: agentVersion(m)}
		switch {
		case listed:
			s.Role = memberRole(m, entry, leaderName)
		case o.Record.ClusterID == 0, o.Etcd.QuorumReadOK && (desired || isAwaitingAuthorization(m)):
			s.Role = v1alpha1.RoleJoining // In a formed cluster, roles are unknown without a member list.
		}
		if m.IsRunning() {
			if v, err := etcd.ParseVersion(m.Agent.Binary); err == nil {
				s.Version = v.String()
			}
		}
		s.Replaceable = slices.Contains(v.Decision.Replaceable, entry.ID)
		if m.Eviction != nil {
			s.EvictionTime = new(metav1.Unix(m.Eviction.Since, 0))
		}
		if crash := m.LastCrash; crash != nil {
			s.LastCrash = &v1alpha1.MemberCrash{
				Time: metav1.Unix(crash.Time, 0), ExitCode: crash.ExitCode, OutOfMemory: crash.OutOfMemory, MemoryLimitBytes: crash.MemoryLimit,
			}
		}
		if !s.Ready {
			s.Message = bounds.Truncate(explainNotReady(v, m, listed || desired), 1024)
		}
		statuses = append(statuses, s)
	}
	return statuses
}

func memberRole(m state.Member, entry etcd.Member, leaderName string) v1alpha1.MemberRole {
	switch {
	case string(m.Name) == leaderName:
		return v1alpha1.RoleLeader
	case entry.IsLearner && !entry.Started():
		return v1alpha1.RoleJoining
	case entry.IsLearner:
		return v1alpha1.RoleLearner
	default:
		return v1alpha1.RoleVoter
	}
}

// isAwaitingAuthorization reports whether a member has an empty volume and waits to be authorized.
func isAwaitingAuthorization(m state.Member) bool {
	return m.Agent != nil && m.Agent.State == memberapi.StateWaiting && m.Agent.Volume.Authorization == nil
}

// resolveMemberID returns the member's ID from the member list, or "" if a formed cluster does not list it. Without a
// member list it uses the agent's report, and then the PVC's annotation.
func resolveMemberID(o state.Observation, m state.Member, entry etcd.Member) string {
	switch {
	case entry.ID != 0:
		return entry.ID.String()
	case o.Etcd.QuorumReadOK && o.Record.ClusterID != 0:
		return ""
	case m.Agent != nil && m.Agent.Volume.Authorization != nil:
		return m.Agent.Volume.Authorization.MemberID.String()
	case m.PVC != nil && m.PVC.MemberID != 0:
		return m.PVC.MemberID.String()
	default:
		return ""
	}
}

// explainNotReady returns why a member is not ready. isExpected is true if the member list or the spec includes it.
func explainNotReady(v View, m state.Member, isExpected bool) string {
	switch {
	case m.Pod == state.PodAbsent && v.Desired.Hibernated:
		return fmt.Sprintf("%s: it is stopped, because spec.hibernated is true", m.Name)
	case m.Pod == state.PodAbsent && m.VolumeLossEvidence != "":
		return fmt.Sprintf("%s: %s", m.Name, m.VolumeLossEvidence)
	case m.Pod == state.PodAbsent && !isExpected && (m.PVC.Inherited || m.PVC.UserCreated) && !m.PVC.Deleting && v.Observation.Etcd.QuorumReadOK:
		return fmt.Sprintf("%s: it is not a member, and its PVC %q is kept", m.Name, m.PVC.Name)
	case m.Pod == state.PodAbsent && !isExpected && v.Observation.Etcd.QuorumReadOK:
		return fmt.Sprintf("%s: it is no longer a member, and its PVC %q is being deleted", m.Name, m.PVC.Name)
	default:
		return m.NotReadyMessage()
	}
}
