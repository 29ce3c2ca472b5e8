package membership

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// MoveLeaderOffSlowDisk moves leadership to a voter with a much faster disk. A slow leader delays every write, while a
// quorum does not wait for a slow follower.
func MoveLeaderOffSlowDisk(c *state.Cluster) *decision.Decision {
	leader, ok := c.LeaderInQuorum()
	if !ok || !c.HasSlowDisk(leader) {
		return nil
	}
	keepsLeadership := func(voter state.ListedMember) bool { // Otherwise another rule would move it back.
		outvoted, _ := c.IsOutvoted(voter.Entry.ID)
		return !outvoted && !voter.Replica.Cordoned && voter.Replica.ClientState == state.ClientsServed
	}
	successor, ok := list.First(c.VotersWithFasterDisk(leader), keepsLeadership)
	if !ok {
		return nil
	}
	return decision.Act(NewMoveLeader(leader, successor), reason.DiskSlow, fmt.Sprintf(
		"The disk of the leader, %s, has been much slower than those of other members for two minutes. Moving leadership to %s", leader, successor)).
		Advise(advice.CheckDisk.With("pod", leader.Replica.Name))
}
