package recovery

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// AddNetworkNote extends a wait if members should long have found a leader: either one exists, or they are enough to
// elect one. A blocked decision already names a better cause.
func AddNetworkNote(c *state.Cluster, d decision.Decision) decision.Decision {
	isolated := list.Filter(c.Members, func(m state.Member) bool { return state.IsLeaderless(m) && m.Agent.Etcd.Isolated })
	if d.Outcome != decision.OutcomeWait || len(isolated) == 0 {
		return d
	}
	if !c.HasQuorum() && !etcd.HasQuorum(len(isolated), max(isolated[0].Agent.Etcd.Voters, len(c.ExpectedMembers()))) {
		return d
	}
	d.Message += fmt.Sprintf(" %s cannot reach the other members. If the namespace denies egress by default, set spec.networkPolicy.egress: Restricted. "+
		"Otherwise check DNS, and port 2380 between the pods.", list.Join(state.MemberNames(isolated)))
	if d.Phase == decision.PhaseBootstrap { // A partition may heal, but this network has never worked.
		d.Outcome = decision.OutcomeBlocked
	}
	return d
}
