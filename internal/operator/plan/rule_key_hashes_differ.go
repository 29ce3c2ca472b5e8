package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// moveOutvotedLeader takes leadership from a member whose keys are others, once one comparison has found so:
// what it sends to a new member would be wrong too. It is replaced when another one finds the
// same (see loss).
func moveOutvotedLeader(w *planner) *Decision {
	s, ok := w.LeaderInQuorum()
	if outvoted, _ := w.IsOutvoted(s.Entry.ID); !ok || !outvoted {
		return nil
	}
	to, ok := w.successor(s)
	if worse, _ := w.IsOutvoted(to.Entry.ID); !ok || worse {
		return nil
	}
	return act(moveLeader(s, to), reason.KeysDiffer, fmt.Sprintf("%s is the leader, and its data differs from that of the other members. Moving leadership to %s.", s, to))
}

// reportHashMismatch says whose keys are others, and what comes of it.
func reportHashMismatch(w *planner) *Decision {
	all := w.HashComparisons()
	if len(all) == 0 {
		return nil
	}
	c, voters := all[len(all)-1], len(w.Voters()) // the newest counts
	minority, named := c.Minority(voters)
	switch {
	case len(minority) == 0:
		return nil
	case !named:
		return w.undecidedKeys()
	case !slices.ContainsFunc(minority, func(s state.ListedMember) bool { return !w.HasCorruptKeys(s.Entry.ID) }): // removeLostMembers replaces them
		return wait(reason.KeysDiffer, differs(minority, c)+" Clients may read wrong values from it until it is replaced.")
	case namedTwice(all, voters):
		return blocked(reason.KeysDiffer, fmt.Sprintf("The data of %s differs from that of the other members: two comparisons found it. Quorate cannot tell which side is wrong, because it has not seen all of them agree before. Compare what each member serves: etcdctl get '' --prefix --consistency=s --endpoints=<its client URL, from etcdctl member list>. If this member is wrong, annotate the EtcdCluster with etcd.quorate.dev/replace=%s: a new member then replaces it, with the data of the others.", state.JoinListedNames(minority), minority[0].Entry.ID))
	default:
		return wait(reason.KeysDiffer, differs(minority, c)+" Clients may read wrong values from it. Waiting for a second comparison, which decides whether it is replaced. Until then, the cluster is not scaled in.")
	}
}

// namedTwice reports whether the two newest comparisons name the same member.
func namedTwice(all []state.HashComparison, voters int) bool {
	minority, _ := all[len(all)-1].Minority(voters)
	return len(all) > 1 && slices.ContainsFunc(minority, func(s state.ListedMember) bool { return all[len(all)-2].Outvotes(s.Entry.ID, voters) })
}

func differs(minority []state.ListedMember, c state.HashComparison) string {
	return fmt.Sprintf("The data of %s differs from that of the other members (comparison at revision %d).", state.JoinListedNames(minority), c.Revision)
}

// undecidedKeys says that members have different keys, and nobody knows whose are right; nil where that is not so.
func (w *planner) undecidedKeys() *Decision {
	all := w.HashComparisons()
	if len(all) == 0 {
		return nil
	}
	c := all[len(all)-1]
	if minority, named := c.Minority(len(w.Voters())); named || len(minority) == 0 {
		return nil
	}
	return blocked(reason.KeysDiffer, fmt.Sprintf("The data of the members differs, and no majority agrees: the comparison at revision %d gives %d hashes. Quorate changes nothing. Compare what each member serves: etcdctl get '' --prefix --consistency=s --endpoints=<its client URL, from etcdctl member list>. Then restore a backup from before, or declare the wrong members lost, one at a time: annotate the EtcdCluster with etcd.quorate.dev/replace=<member ID>. The IDs are in status.members.", c.Revision, len(c.MembersByHash)))
}
