package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// leaderMovePatienceSeconds is short, because a transfer that keeps failing delays all later rules.
const leaderMovePatienceSeconds = 60

// moveLeaderOnRequest moves leadership to the member that trackRequest has recorded.
func moveLeaderOnRequest(p *planner) *Decision {
	if !p.IsRequestRunning(state.OperationMoveLeader) {
		return nil
	}
	name := p.Record.Request.Leader
	leader, hasLeader := p.LeaderInQuorum()
	target, isVoter := p.findVoter(name)
	if !hasLeader || !isVoter || !p.IsCaughtUp(target) {
		return wait(reason.MaintenanceRequested, fmt.Sprintf("Leadership moves to %s, once the leader answers and %s has caught up.", name, name))
	}
	return act(newMoveLeader(leader, target), reason.MaintenanceRequested, fmt.Sprintf("Moving leadership from %s to %s, as requested.", leader, target))
}

// admitLeaderMove records the new leader, so that a request without a member moves leadership only once.
func (p *planner) admitLeaderMove(record state.RequestRecord) *Decision {
	leader, ok := p.LeaderInQuorum()
	if !ok {
		return failRequest(record, "The operator cannot reach the leader. "+statusAdvice)
	}
	target, ok := p.findVoter(p.Request.Member)
	if !ok {
		target, ok = p.chooseNextLeader(leader)
	}
	switch {
	case !ok && len(p.Voters()) == 1:
		return failRequest(record, fmt.Sprintf("%s is the only voter. To get another leader, raise spec.replicas first.", leader))
	case !ok:
		return failRequest(record, "No other voter is healthy and has caught up. "+statusAdvice)
	}
	record.Leader = target.Replica.Name
	if d := p.trackLeaderMove(record); d != nil {
		return d
	}
	return recordRequest(record, state.RequestRunning, fmt.Sprintf("Leadership moves from %s to %s.", leader, target))
}

// trackLeaderMove ends the request if leadership has moved or cannot move. Otherwise it returns nil.
func (p *planner) trackLeaderMove(record state.RequestRecord) *Decision {
	target, isVoter := p.findVoter(record.Leader)
	switch {
	case isVoter && p.Leader() == target.Entry.ID:
		return recordRequest(record, state.RequestCompleted, fmt.Sprintf("%s is the leader.", target))
	case p.describeInactivity() != "":
		return failRequest(record, p.describeInactivity())
	case record.IdleSeconds > leaderMovePatienceSeconds:
		return failRequest(record, fmt.Sprintf("%s did not become the leader within %d s. %s", record.Leader, leaderMovePatienceSeconds, statusAdvice))
	case isVoter && p.describeUnfitLeader(target) != "":
		return failRequest(record, p.describeUnfitLeader(target))
	default:
		return nil
	}
}

// describeUnfitLeader explains why a voter cannot lead, or why another rule would move leadership off it again. It
// returns "" if the voter can lead.
func (p *planner) describeUnfitLeader(voter state.ListedMember) string {
	switch outvoted, _ := p.IsOutvoted(voter.Entry.ID); {
	case !p.IsInQuorum(voter) || !voter.Replica.IsHealthy():
		return fmt.Sprintf("%s is not healthy. Choose another member.", voter)
	case outvoted:
		return fmt.Sprintf("The data of %s differs from that of the majority. Choose another member.", voter)
	case voter.Replica.Cordoned:
		return fmt.Sprintf("The node of %s is cordoned. Uncordon it, or choose another member.", voter)
	case p.HasSlowDisk(voter):
		return fmt.Sprintf("The disk of %s is much slower than those of other members. Choose another member.", voter)
	case p.removalCause(voter) != "" || voter.Replica.ClientState != state.ClientsServed:
		return fmt.Sprintf("%s is being taken out of service. Choose another member.", voter)
	default:
		return ""
	}
}
