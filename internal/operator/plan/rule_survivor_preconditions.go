package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// unrecoverable is why nobody may survive; nil when one may. The EtcdRestore is named
// that would have to say more.
func (w *planner) unrecoverable(f survey, restore string) *Decision {
	if d := cmp.Or(w.quorumPossible(f), w.silentWithWrites(f)); d != nil {
		return d
	}
	silent := list.Filter(f.membersWithData, state.Member.LacksMemberList)
	voters := list.Filter(f.membersWithData, state.Member.IsVoter)
	switch {
	case w.Hibernated:
		return blocked(reason.QuorumLost, "The cluster is hibernated, so no member can be asked for its data. Set spec.hibernated to false.")
	case len(f.unknown) > 0 || len(f.foreign) > 0:
		return w.notKnownLost(f, restore)
	case len(silent) > 0:
		return wait(reason.QuorumLost, fmt.Sprintf("Waiting for %s to report who is in the cluster.", list.Join(state.MemberNames(silent))))
	case len(voters) == 0:
		return w.noSurvivor("No voter with data answers")
	case w.SurvivorWanted && len(f.agreeing()) == 0:
		return f.onlyOutvoted()
	default:
		return nil
	}
}

// quorumPossible answers members that are a quorum, or have one.
func (w *planner) quorumPossible(f survey) *Decision {
	led := list.Filter(f.membersWithData, func(m state.Member) bool { return m.Agent.Etcd != nil && m.Agent.Etcd.Leader != 0 && !m.IsLearner() })
	if len(led) > 0 {
		return wait(reason.MembersUnreachable, fmt.Sprintf("%s has a leader: the cluster has a quorum, and only the operator cannot reach it. No recovery is needed. Check the network between the operator and the pods.", list.Join(state.MemberNames(led))))
	}
	if there := f.quorum(); len(there) > 0 {
		return wait(reason.QuorumLost, fmt.Sprintf("%s have their data and are a quorum. They elect a leader as soon as they reach each other. If they do not, check what is between them: NetworkPolicies, DNS, certificates.", list.Join(state.MemberNames(there))))
	}
	return nil
}

// notKnownLost says of whom it is not known that they are lost, and how a person says so.
func (w *planner) notKnownLost(f survey, restore string) *Decision {
	if len(f.membersWithData) == 0 {
		return wait(reason.QuorumLost, fmt.Sprintf("No member with data answers. Waiting for %s.", describeSilent(f.unknown, f.foreign)))
	}
	undeclarable := list.Filter(f.unknown, func(one lostMember) bool { return !w.mayBeDeclared(one) })
	if unread := list.Filter(list.Map(undeclarable, lostMember.member), w.getsNoPod); len(unread) > 0 {
		return blocked(reason.QuorumLost, fmt.Sprintf("Recovery is blocked: PVC %s may have data, but no pod reads it. Start one: kubectl scale statefulset %s --replicas=%d. Only if its volume is gone or its data is not needed, delete the PVC instead.", list.JoinQuoted(state.PVCNames(unread)), unread[0].ClusterName(), len(w.Members)))
	}
	message := declarationAdvice(f, restore)
	if len(undeclarable) > 0 {
		message = fmt.Sprintf("Recovery is blocked, because these members may have writes that no other has: %s. Bring them back if you can. They cannot be declared lost by spec.lostMembers. Only if a member will never run again, delete its PVC and its pod. These writes are then lost.", describeSilent(undeclarable, nil))
	}
	return w.awaitSilent(f, message)
}

// awaitSilent waits while pods only stop or start. Anything else needs a person.
func (w *planner) awaitSilent(f survey, message string) *Decision {
	troubled := slices.ContainsFunc(f.unknown, func(one lostMember) bool { return one.Pod == state.PodRunning || one.Problem != nil })
	if troubled || len(f.unknown) == 0 || len(f.foreign) > 0 || w.LostLong {
		return blocked(reason.QuorumLost, message)
	}
	return wait(reason.QuorumLost, message)
}

// getsNoPod reports whether a claim is beyond the pods of the StatefulSet.
func (w *planner) getsNoPod(m state.Member) bool {
	ordinal := slices.IndexFunc(w.Members, func(other state.Member) bool { return other.Name == m.Name })
	return ordinal >= w.Pods && m.Claim != nil && !m.Claim.Deleting
}

// describeSilent lists the members that do not answer, each with the cause and its IDs.
func describeSilent(unknown []lostMember, foreign etcd.Members) string {
	parts := list.Map(unknown, func(one lostMember) string {
		return fmt.Sprintf("%s (member ID %s)", one.NotReadyMessage(), cmp.Or(list.JoinIDs(one.ids), "unknown"))
	})
	return strings.Join(append(parts, list.Map(foreign, state.DescribeUnknownMember)...), "; ")
}

func declarationAdvice(f survey, restore string) string {
	var lost []etcd.MemberID
	for _, one := range f.unknown {
		lost = append(lost, one.ids...)
	}
	for _, s := range f.foreign {
		lost = append(lost, s.ID)
	}
	how := fmt.Sprintf("edit EtcdRestore %q and set", restore)
	if restore == "" {
		how = "apply an EtcdRestore with spec.source: survivor and"
	}
	return fmt.Sprintf("Recovery is blocked, because these members may still have data: %s. Bring them back if you can. Only if a member will never run again, %s spec.lostMembers: [%s]. Writes that only it has are then lost, and its PVC is deleted. If it still runs somewhere, there will be two clusters.", describeSilent(f.unknown, f.foreign), how, list.JoinIDs(lost))
}
