package recovery

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// When quorum is lost, so are the hashes of the majority that outvoted a member. The status therefore records the
// outvoted members, for use in choosing a survivor.

// wasOutvoted reports whether the member's key hash differed from that of a majority before quorum was lost.
func (s memberSurvey) wasOutvoted(m state.Member) bool {
	return slices.Contains(s.outvoted, state.AuthorizedMemberID(m))
}

// trustedVoters returns the voters with data that were not outvoted.
func (s memberSurvey) trustedVoters() []state.Member {
	return list.Filter(s.membersWithData, func(m state.Member) bool { return m.IsVoter() && !s.wasOutvoted(m) })
}

// corruptionNote returns a sentence, with a leading space, that names the members whose data may be corrupt. It
// returns "" if there are none.
func (s memberSurvey) corruptionNote() string {
	outvoted := list.Filter(s.membersWithData, s.wasOutvoted)
	if len(outvoted) == 0 {
		return ""
	}
	return fmt.Sprintf(" The data of %s may be corrupt: it differed from that of a majority before quorum was lost.", list.Join(state.MemberNames(outvoted)))
}

// reportNoTrustedVoter blocks an automatic recovery in which every possible survivor was outvoted.
func (s memberSurvey) reportNoTrustedVoter() *decision.Decision {
	return decision.Blocked(reason.QuorumLost,
		"Recovery is blocked, because no voter with trusted data is left."+s.corruptionNote()+
			" Restore a backup: apply an EtcdRestore with spec.source: Backup (https://github.com/quorate/quorate/blob/main/docs/restore.md). "+
			"To recover with this data all the same, set spec.quorumLoss.policy to Manual and apply an EtcdRestore with spec.source: Survivor.")
}

// checkSurvivorTrusted blocks the recovery if the survivor was outvoted and another voter was not. That voter has a
// shorter log, so neither is a safe choice. A survivor that was already chosen is kept; see preferChosen.
func (s memberSurvey) checkSurvivorTrusted(survivor state.Member, chosen etcd.MemberID) *decision.Decision {
	trusted := s.trustedVoters()
	if !s.wasOutvoted(survivor) || len(trusted) == 0 || state.AuthorizedMemberID(survivor) == chosen {
		return nil
	}
	message := fmt.Sprintf(
		"Recovery is blocked: %s has the most complete log, "+
			"and %s may lack acknowledged writes.%s Only if you accept the loss of these writes, delete the PVC and the pod of %s.",
		survivor.Name, list.Join(state.MemberNames(trusted)), s.corruptionNote(), survivor.Name)
	if survivor.PVC != nil && survivor.Agent.Database != nil {
		message += " Or keep its data. " + survivor.DatabaseRestoreAdvice()
	}
	return decision.Blocked(reason.QuorumLost, message)
}
