package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/maintenance"
	"github.com/quorate/quorate/internal/operator/plan/membership"
	"github.com/quorate/quorate/internal/operator/plan/objects"
	"github.com/quorate/quorate/internal/operator/plan/rollout"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// A removal, a restart and a defragmentation each drain the clients of a voter first. At most one voter is out of the
// client Service at a time.

// nextVoterToDrain returns the voter that is taken out of service next, or zero. It follows the order of the rules:
// removal, defragmentation for a NOSPACE alarm, restart, requested and routine defragmentation.
func nextVoterToDrain(c *state.Cluster) etcd.MemberID {
	if voter, _, ok := membership.NextToRemove(c); ok && objects.ReplacementProblem(c, voter) == nil {
		return voter.Entry.ID
	}
	fragmented, _, needsDefragmentation := maintenance.NextToDefragment(c)
	if needsDefragmentation && len(c.NoSpaceAlarms()) > 0 && len(c.NotReadyVotersExcept(fragmented)) == 0 {
		return fragmented.Entry.ID
	}
	if voter, ok := rollout.NextToRestart(c); ok {
		return voter.Entry.ID
	}
	if voter, ok := maintenance.NextToDefragmentOnRequest(c); ok {
		return voter.Entry.ID
	}
	if maintenance.CheckLastDefragmentations(c) != nil {
		return 0 // Defragmentation is blocked, so clients may return to all voters.
	}
	return fragmented.Entry.ID
}

// rejoinService adds all voters except the next to be drained back to the client Service, so that at most one is out of it at a time.
func rejoinService(c *state.Cluster) *decision.Decision {
	nextToDrain := nextVoterToDrain(c)
	var rejoining []state.Member
	for _, voter := range c.Voters() {
		if voter.Replica != nil && voter.Entry.ID != nextToDrain && voter.Replica.ClientState != state.ClientsServed &&
			voter.Replica.Pod == state.PodRunning && voter.Replica.CanAnswerClients() {
			rejoining = append(rejoining, *voter.Replica)
		}
	}
	if len(rejoining) == 0 {
		return nil
	}
	names := state.MemberNames(rejoining)
	return decision.Act(action.JoinService{Members: names}, reason.Repairing, fmt.Sprintf("Sending clients to %s again.", list.Join(names)))
}
