package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// unrecoverable is why nobody may survive; nil when one may. The EtcdRestore is named
// that would have to say more.
func (w *world) unrecoverable(f survey, restore string) *Decision {
	if d := cmp.Or(w.quorumPossible(f), w.silentWithWrites(f)); d != nil {
		return d
	}
	silent := keep(f.holders, Member.listsNobody)
	voters := keep(f.holders, Member.votes)
	switch {
	case w.Hibernated:
		return blocked(ReasonQuorumLost, "The cluster is hibernated, so no member can be asked for its data. Set spec.hibernated to false.")
	case len(f.unknown) > 0 || len(f.foreign) > 0:
		return w.notKnownLost(f, restore)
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

// listsNobody reports whether a member has yet to say who is in its cluster.
func (m Member) listsNobody() bool { return len(m.Agent.Listed) == 0 && !m.isLearner() }

// quorumPossible answers members that are a quorum, or have one.
func (w *world) quorumPossible(f survey) *Decision {
	led := keep(f.holders, func(m Member) bool { return m.Agent.Etcd != nil && m.Agent.Etcd.Leader != 0 && !m.isLearner() })
	if len(led) > 0 {
		return wait(ReasonUnreachable, fmt.Sprintf("%s has a leader: the cluster has a quorum, and only the operator cannot reach it. No recovery is needed. Check the network between the operator and the pods.", join(memberNames(led))))
	}
	if there := f.quorum(); len(there) > 0 {
		return wait(ReasonQuorumLost, fmt.Sprintf("%s have their data and are a quorum. They elect a leader as soon as they reach each other. If they do not, check what is between them: NetworkPolicies, DNS, certificates.", join(memberNames(there))))
	}
	return nil
}

// notKnownLost says of whom it is not known that they are lost, and how a person says so.
func (w *world) notKnownLost(f survey, restore string) *Decision {
	if len(f.holders) == 0 {
		return wait(ReasonQuorumLost, fmt.Sprintf("No member with data answers. Waiting for %s.", describeSilent(f.unknown, f.foreign)))
	}
	undeclarable := keep(f.unknown, func(one lostMember) bool { return !w.mayBeDeclared(one) })
	if unread := keep(collect(undeclarable, lostMember.member), w.getsNoPod); len(unread) > 0 {
		return blocked(ReasonQuorumLost, fmt.Sprintf("Recovery is blocked: PVC %s may have data, but no pod reads it. Start one: kubectl scale statefulset %s --replicas=%d. Only if its volume is gone or its data is not needed, delete the PVC instead.", Quoted(claimNames(unread)), unread[0].cluster(), len(w.Members)))
	}
	message := declarationAdvice(f, restore)
	if len(undeclarable) > 0 {
		message = fmt.Sprintf("Recovery is blocked, because these members may have writes that no other has: %s. Bring them back if you can. They cannot be declared lost by spec.lostMembers. Only if a member will never run again, delete its PVC and its pod. These writes are then lost.", describeSilent(undeclarable, nil))
	}
	return w.awaitSilent(f, message)
}

// awaitSilent waits while pods only stop or start. Anything else needs a person.
func (w *world) awaitSilent(f survey, message string) *Decision {
	troubled := slices.ContainsFunc(f.unknown, func(one lostMember) bool { return one.Pod == PodRunning || one.Trouble != nil })
	if troubled || len(f.unknown) == 0 || len(f.foreign) > 0 || w.LostLong {
		return blocked(ReasonQuorumLost, message)
	}
	return wait(ReasonQuorumLost, message)
}

// getsNoPod reports whether a claim is beyond the pods of the StatefulSet.
func (w *world) getsNoPod(m Member) bool {
	ordinal := slices.IndexFunc(w.Members, func(other Member) bool { return other.Name == m.Name })
	return ordinal >= w.Pods && m.Claim != nil && !m.Claim.Deleting
}

// describeSilent lists the members that do not answer, each with the cause and its IDs.
func describeSilent(unknown []lostMember, foreign etcd.Members) string {
	parts := collect(unknown, func(one lostMember) string {
		return fmt.Sprintf("%s (member ID %s)", one.Why(), cmp.Or(ids(one.ids), "unknown"))
	})
	return strings.Join(append(parts, collect(foreign, describeUnknown)...), "; ")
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
	return fmt.Sprintf("Recovery is blocked, because these members may still have data: %s. Bring them back if you can. Only if a member will never run again, %s spec.lostMembers: [%s]. Writes that only it has are then lost, and its PVC is deleted. If it still runs somewhere, there will be two clusters.", describeSilent(f.unknown, f.foreign), how, ids(lost))
}
