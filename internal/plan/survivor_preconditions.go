package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/etcd"
)

// unrecoverable is why nobody may survive; nil when one may. The EtcdRestore is named
// that would have to say more.
func (w *world) unrecoverable(f survey, restore string) *Decision {
	if d := cmp.Or(w.quorumThere(f), w.silentWithWrites(f)); d != nil {
		return d
	}
	silent := keep(f.holders, Member.listsNobody)
	voters := keep(f.holders, Member.votes)
	switch {
	case w.Hibernated:
		return blocked(ReasonQuorumLost, "The cluster is hibernated, so no member can be asked for its data. Set spec.hibernated to false.")
	case len(f.unknown) > 0 || len(f.foreign) > 0:
		return w.unproven(f, restore)
	case len(silent) > 0:
		return wait(ReasonQuorumLost, fmt.Sprintf("Waiting for %s to report who is in the cluster.", join(memberNames(silent))))
	case len(voters) == 0:
		return w.noSurvivor("No voter with data answers")
	case w.SurvivorWanted && len(f.agreeing()) == 0:
		return f.onlyOutvoted()
	default:
		return nil
	}
}

// follows reports whether a learner believes in a leader, as it does for ever: it
// tells nobody's list, and is nobody's quorum.
func (m Member) follows() bool { return m.Agent.Etcd != nil && m.Agent.Etcd.IsLearner }

// listsNobody reports whether a member has yet to say who is in its cluster.
func (m Member) listsNobody() bool { return len(m.Agent.Listed) == 0 && !m.follows() }

// quorumThere answers members that are a quorum, or have one.
func (w *world) quorumThere(f survey) *Decision {
	led := keep(f.holders, func(m Member) bool { return m.Agent.Etcd != nil && m.Agent.Etcd.Leader != 0 && !m.follows() })
	if len(led) > 0 {
		return wait(ReasonUnreachable, fmt.Sprintf("%s has a leader: the cluster has a quorum, and only the operator cannot reach it. No recovery is needed. Check the network between the operator and the pods.", join(memberNames(led))))
	}
	if there := f.enough(); len(there) > 0 {
		return wait(ReasonQuorumLost, fmt.Sprintf("%s have their data and are a quorum. They elect a leader as soon as they reach each other. If they do not, check what is between them: NetworkPolicies, DNS, certificates.", join(memberNames(there))))
	}
	return nil
}

func noPod(m etcd.Member) string {
	return fmt.Sprintf("member ID %s at %s: it is no pod of this cluster", m.ID, strings.Join(m.PeerURLs, ", "))
}

// nameless may have data, get no pod, and have no ID by which a person could declare them lost.
func (w *world) nameless(f survey) []Member {
	return keep(w.Members[min(max(w.Pods, 0), len(w.Members)):], func(m Member) bool {
		return m.Claim != nil && !m.Claim.Deleting && slices.ContainsFunc(f.unknown, func(one lostMember) bool { return one.Name == m.Name && len(one.ids) == 0 })
	})
}

// unproven says of whom it is not known that they are lost, and how a person says so.
func (w *world) unproven(f survey, restore string) *Decision {
	var parts []string
	var lost []etcd.MemberID
	comes := len(f.foreign) == 0
	for _, one := range f.unknown {
		parts = append(parts, fmt.Sprintf("%s (member ID %s)", one.Why(), cmp.Or(ids(one.ids), "unknown")))
		lost = append(lost, one.ids...)
		comes = comes && one.Pod != PodRunning && one.Trouble == nil
	}
	for _, s := range f.foreign {
		parts = append(parts, noPod(s))
		lost = append(lost, s.ID)
	}
	if len(f.holders) == 0 {
		return wait(ReasonQuorumLost, fmt.Sprintf("No member with data answers. Waiting for %s.", strings.Join(parts, "; ")))
	}
	if nameless := w.nameless(f); len(nameless) > 0 {
		return blocked(ReasonQuorumLost, fmt.Sprintf("Recovery is blocked: PVC %s may have data, but no pod reads it. Start one: kubectl scale statefulset NAME --replicas=%d. Only if its volume is gone or its data is not needed, delete the PVC instead.", Quoted(claimNames(nameless)), len(w.Members)))
	}
	how := fmt.Sprintf("name it in spec.lostMembers of EtcdRestore %q", restore)
	if restore == "" {
		how = "apply an EtcdRestore with source survivor that names it in spec.lostMembers"
	}
	message := fmt.Sprintf("Recovery is blocked, because these members may still have data: %s. Bring them back if you can. Only if a member will never run again, %s: lostMembers: [%s]. Writes that only it has are then lost, and its PVC is deleted. If it still runs somewhere, there will be two clusters.", strings.Join(parts, "; "), how, ids(lost))
	if comes && !w.LostLong {
		return wait(ReasonQuorumLost, message)
	}
	return blocked(ReasonQuorumLost, message)
}
