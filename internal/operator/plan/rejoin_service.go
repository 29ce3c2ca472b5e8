package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// A removal, a restart and a defragmentation each drain the clients of a voter first. At most one voter is out of the
// client Service at a time.

// nextVoterToDrain returns the voter that is taken out of service next, or zero. It follows the order of the rules:
// removal, defragmentation for a NOSPACE alarm, restart, requested and routine defragmentation.
func (p *planner) nextVoterToDrain() etcd.MemberID {
	if voter, _, ok := p.nextToRemove(); ok && p.replacementProblem(voter) == nil {
		return voter.Entry.ID
	}
	fragmented, _, needsDefragmentation := p.nextToDefragment()
	if needsDefragmentation && len(p.NoSpaceAlarms()) > 0 && len(p.NotReadyVotersExcept(fragmented)) == 0 {
		return fragmented.Entry.ID
	}
	if voter, ok := p.nextToRestart(); ok {
		return voter.Entry.ID
	}
	if voter, ok := p.nextToDefragmentOnRequest(); ok {
		return voter.Entry.ID
	}
	if p.checkLastDefragmentations() != nil {
		return 0 // Defragmentation is blocked, so clients may return to all voters.
	}
	return fragmented.Entry.ID
}

// rejoinService adds all voters except nextToDrain back to the client Service, so that at most one is out of it at a time.
func (p *planner) rejoinService(nextToDrain etcd.MemberID) *Decision {
	var rejoining []state.Member
	for _, voter := range p.Voters() {
		if voter.Replica != nil && voter.Entry.ID != nextToDrain && voter.Replica.ClientState != state.ClientsServed &&
			voter.Replica.Pod == state.PodRunning && voter.Replica.CanAnswerClients() {
			rejoining = append(rejoining, *voter.Replica)
		}
	}
	if len(rejoining) == 0 {
		return nil
	}
	names := state.MemberNames(rejoining)
	return act(action.JoinService{Members: names}, reason.Repairing, fmt.Sprintf("Sending clients to %s again.", list.Join(names)))
}
