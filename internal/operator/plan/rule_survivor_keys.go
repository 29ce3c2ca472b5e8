package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// The hashes of the majority that has named a member are lost together with the quorum. So the status
// remembers whom it has named, for the choice of a survivor.

// Outvoted are the voters whose keys differed from those of a majority, and that no later comparison has cleared.
func (w *Observation) Outvoted() (named []etcd.MemberID) {
	if !w.hasQuorum() {
		return w.Record.Outvoted
	}
	now := &world{Observation: *w}
	voters := now.voters()
	var cleared []etcd.MemberID
	if _, open := now.openDifference(); !open {
		if all := now.comparisons(); len(all) > 0 {
			cleared = all[len(all)-1].majority(len(voters))
		}
	}
	for _, s := range voters {
		id := s.entry.ID
		if outvoted, _ := now.outvoted(id); outvoted || slices.Contains(w.Record.Outvoted, id) && !slices.Contains(cleared, id) {
			named = append(named, id)
		}
	}
	return named
}

// differs reports whether a majority has named a member that holds data.
func (f survey) differs(m Member) bool { return slices.Contains(f.outvoted, authorizedMember(m)) }

// agreeing are the voters that could survive, and that no majority has named.
func (f survey) agreeing() []Member {
	return keep(f.holders, func(m Member) bool { return m.votes() && !f.differs(m) })
}

// warning says whose data may be corrupt, after a space; empty where nobody's is.
func (f survey) warning() string {
	named := keep(f.holders, f.differs)
	if len(named) == 0 {
		return ""
	}
	return fmt.Sprintf(" The data of %s may be corrupt: it differed from that of a majority before quorum was lost.", join(memberNames(named)))
}

// onlyOutvoted answers the policy where all that could survive were named.
func (f survey) onlyOutvoted() *Decision {
	return blocked(ReasonQuorumLost, "Recovery is blocked, because no voter with trusted data is left."+f.warning()+" Restore a backup: apply an EtcdRestore with spec.source: backup (docs/restore.md). To recover with this data all the same, set spec.quorumLoss to Manual and apply an EtcdRestore with spec.source: survivor.")
}

// outvotedAhead refuses a survivor that was named, while there is one that was not. That one has a shorter log,
// so neither is chosen. Who was chosen before stays so: see chosenOr.
func (f survey) outvotedAhead(best Member, chosen etcd.MemberID) *Decision {
	others := f.agreeing()
	if !f.differs(best) || len(others) == 0 || authorizedMember(best) == chosen {
		return nil
	}
	message := fmt.Sprintf("Recovery is blocked: %s has the most complete log, and %s may lack acknowledged writes.%s Only if you accept the loss of these writes, delete the PVC and the pod of %s.", best.Name, join(memberNames(others)), f.warning(), best.Name)
	if best.Claim != nil && best.Agent.Database != nil {
		message += " Or keep its data. " + best.databaseAdvice()
	}
	return blocked(ReasonQuorumLost, message)
}
