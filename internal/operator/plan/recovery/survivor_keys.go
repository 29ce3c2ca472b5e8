package recovery

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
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

// corruptionNote returns a sentence that names the members whose data may be corrupt. It
// returns "" if there are none.
func (s memberSurvey) corruptionNote() string {
	outvoted := list.Filter(s.membersWithData, s.wasOutvoted)
	if len(outvoted) == 0 {
		return ""
	}
	return fmt.Sprintf("The data of %s may be corrupt: it differed from that of a majority before quorum was lost.", list.Join(state.MemberNames(outvoted)))
}

// reportNoTrustedVoter blocks an automatic recovery in which every possible survivor was outvoted.
func (s memberSurvey) reportNoTrustedVoter() *decision.Decision {
	return decision.Blocked(reason.QuorumLost, "Recovery is blocked, because no voter with trusted data is left",
		advice.RestoreBackup.Proven(), advice.RecoverSuspectData.Proven()).Note(s.corruptionNote())
}

// checkSurvivorTrusted blocks the recovery if the survivor was outvoted and another voter was not. That voter has a
// shorter log, so neither is a safe choice. A survivor that was already chosen is kept; see preferChosen.
func checkSurvivorTrusted(c *state.Cluster, s memberSurvey, survivor state.Member, chosen etcd.MemberID) *decision.Decision {
	trusted := s.trustedVoters()
	if !s.wasOutvoted(survivor) || len(trusted) == 0 || state.AuthorizedMemberID(survivor) == chosen {
		return nil
	}
	return decision.Blocked(reason.QuorumLost, fmt.Sprintf("Recovery is blocked: %s has the most complete log, and %s may lack acknowledged writes",
		survivor.Name, list.Join(state.MemberNames(trusted))),
		state.WithVolumesOf(advice.AcceptLossOfWrites, survivor).Proven(), c.DatabaseRestoreAdvice(survivor).Proven()).Note(s.corruptionNote())
}
