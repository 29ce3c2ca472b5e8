package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// moveLeaderOffSlowDisk moves leadership to a voter with a much faster disk. A slow leader delays every write, while a
// quorum does not wait for a slow follower.
func moveLeaderOffSlowDisk(p *planner) *Decision {
	leader, ok := p.LeaderInQuorum()
	if !ok || !p.HasSlowDisk(leader) {
		return nil
	}
	keepsLeadership := func(voter state.ListedMember) bool { // Otherwise another rule would move it back.
		outvoted, _ := p.IsOutvoted(voter.Entry.ID)
		return !outvoted && !voter.Replica.Cordoned && voter.Replica.ClientState == state.ClientsServed
	}
	successor, ok := list.First(p.VotersWithFasterDisk(leader), keepsLeadership)
	if !ok {
		return nil
	}
	return act(newMoveLeader(leader, successor), reason.DiskSlow, fmt.Sprintf(
		"The disk of the leader, %s, has been much slower than those of other members for two minutes. Moving leadership to %s. "+
			"Check the volume of %s, and the disks of its node.", leader, successor, leader))
}
