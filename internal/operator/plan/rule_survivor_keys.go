package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// The hashes of the majority that has named a member are lost together with the quorum. So the status
// remembers whom it has named, for the choice of a survivor.

// differs reports whether a majority has named a member that holds data.
func (f survey) differs(m state.Member) bool {
	return slices.Contains(f.outvoted, state.AuthorizedMemberID(m))
}

// agreeing are the voters that could survive, and that no majority has named.
func (f survey) agreeing() []state.Member {
	return list.Filter(f.membersWithData, func(m state.Member) bool { return m.IsVoter() && !f.differs(m) })
}

// warning says whose data may be corrupt, after a space; empty where nobody's is.
func (f survey) warning() string {
	named := list.Filter(f.membersWithData, f.differs)
	if len(named) == 0 {
		return ""
	}
	return fmt.Sprintf(" The data of %s may be corrupt: it differed from that of a majority before quorum was lost.", list.Join(state.MemberNames(named)))
}

// onlyOutvoted answers the policy where all that could survive were named.
func (f survey) onlyOutvoted() *Decision {
	return blocked(reason.QuorumLost, "Recovery is blocked, because no voter with trusted data is left."+f.warning()+" Restore a backup: apply an EtcdRestore with spec.source: backup (docs/restore.md). To recover with this data all the same, set spec.quorumLoss to Manual and apply an EtcdRestore with spec.source: survivor.")
}

// outvotedAhead refuses a survivor that was named, while there is one that was not. That one has a shorter log,
// so neither is chosen. Who was chosen before stays so: see chosenOr.
func (f survey) outvotedAhead(best state.Member, chosen etcd.MemberID) *Decision {
	others := f.agreeing()
	if !f.differs(best) || len(others) == 0 || state.AuthorizedMemberID(best) == chosen {
		return nil
	}
	message := fmt.Sprintf("Recovery is blocked: %s has the most complete log, and %s may lack acknowledged writes.%s Only if you accept the loss of these writes, delete the PVC and the pod of %s.", best.Name, list.Join(state.MemberNames(others)), f.warning(), best.Name)
	if best.Claim != nil && best.Agent.Database != nil {
		message += " Or keep its data. " + best.DatabaseRestoreAdvice()
	}
	return blocked(reason.QuorumLost, message)
}
