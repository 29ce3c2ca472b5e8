package maintenance

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/membership"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// leaderMovePatienceSeconds is short, because a transfer that keeps failing delays all later rules.
const leaderMovePatienceSeconds = 60

// MoveLeaderOnRequest moves leadership to the member that TrackRequest has recorded.
func MoveLeaderOnRequest(c *state.Cluster) *decision.Decision {
	if !c.IsRequestRunning(state.OperationMoveLeader) {
		return nil
	}
	name := c.Record.Request.Leader
	leader, hasLeader := c.LeaderInQuorum()
	target, isVoter := c.FindVoter(name)
	if !hasLeader || !isVoter || !c.IsCaughtUp(target) {
		return decision.Wait(reason.MaintenanceRequested, fmt.Sprintf("Leadership moves to %s, once the leader answers and %s has caught up.", name, name))
	}
	return decision.Act(membership.NewMoveLeader(leader, target), reason.MaintenanceRequested,
		fmt.Sprintf("Moving leadership from %s to %s, as requested.", leader, target))
}

// admitLeaderMove records the new leader, so that a request without a member moves leadership only once.
func admitLeaderMove(c *state.Cluster, record state.RequestRecord) *decision.Decision {
	leader, ok := c.LeaderInQuorum()
	if !ok {
		return failRequest(record, "The operator cannot reach the leader. "+statusAdvice)
	}
	target, ok := c.FindVoter(c.Request.Member)
	if !ok {
		target, ok = membership.ChooseNextLeader(c, leader)
	}
	switch {
	case !ok && len(c.Voters()) == 1:
		return failRequest(record, fmt.Sprintf("%s is the only voter. To get another leader, raise spec.replicas first.", leader))
	case !ok:
		return failRequest(record, "No other voter is healthy and has caught up. "+statusAdvice)
	}
	record.Leader = target.Replica.Name
	if d := trackLeaderMove(c, record); d != nil {
		return d
	}
	return recordRequest(record, state.RequestRunning, fmt.Sprintf("Leadership moves from %s to %s.", leader, target))
}

// trackLeaderMove ends the request if leadership has moved or cannot move. Otherwise it returns nil.
func trackLeaderMove(c *state.Cluster, record state.RequestRecord) *decision.Decision {
	target, isVoter := c.FindVoter(record.Leader)
	switch {
	case isVoter && c.Leader() == target.Entry.ID:
		return recordRequest(record, state.RequestCompleted, fmt.Sprintf("%s is the leader.", target))
	case describeInactivity(c) != "":
		return failRequest(record, describeInactivity(c))
	case record.IdleSeconds > leaderMovePatienceSeconds:
		return failRequest(record, fmt.Sprintf("%s did not become the leader within %d s. %s", record.Leader, leaderMovePatienceSeconds, statusAdvice))
	case isVoter && describeUnfitLeader(c, target) != "":
		return failRequest(record, describeUnfitLeader(c, target))
	default:
		return nil
	}
}

// describeUnfitLeader explains why a voter cannot lead, or why another rule would move leadership off it again. It
// returns "" if the voter can lead.
func describeUnfitLeader(c *state.Cluster, voter state.ListedMember) string {
	switch outvoted, _ := c.IsOutvoted(voter.Entry.ID); {
	case !c.IsInQuorum(voter) || !voter.Replica.IsHealthy():
		return fmt.Sprintf("%s is not healthy. Choose another member.", voter)
	case outvoted:
		return fmt.Sprintf("The data of %s differs from that of the majority. Choose another member.", voter)
	case voter.Replica.Cordoned:
		return fmt.Sprintf("The node of %s is cordoned. Uncordon it, or choose another member.", voter)
	case c.HasSlowDisk(voter):
		return fmt.Sprintf("The disk of %s is much slower than those of other members. Choose another member.", voter)
	case membership.RemovalCause(c, voter) != "" || voter.Replica.ClientState != state.ClientsServed:
		return fmt.Sprintf("%s is being taken out of service. Choose another member.", voter)
	default:
		return ""
	}
}
