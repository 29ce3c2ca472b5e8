package recovery

import (
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// NetworkNote extends a wait if members should long have found a leader: either one exists, or they are enough to
// elect one. A blocked decision already names a better cause.
func NetworkNote(c *state.Cluster, d decision.Decision) (n decision.Note) {
	isolated := list.Filter(c.Members, func(m state.Member) bool { return state.IsLeaderless(m) && m.Agent.Etcd.Isolated })
	if d.Outcome != decision.OutcomeWait || len(isolated) == 0 {
		return n
	}
	if !c.HasQuorum() && !etcd.HasQuorum(len(isolated), max(isolated[0].Agent.Etcd.Voters, len(c.ExpectedMembers()))) {
		return n
	}
	n.Message = n.Note(list.Join(state.MemberNames(isolated))+" cannot reach the other members").Advise(advice.AllowEgress, advice.CheckPeerNetwork)
	n.Blocks = d.Phase == decision.PhaseBootstrap // A partition may heal, but this network has never worked.
	return n
}
