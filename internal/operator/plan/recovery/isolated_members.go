package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// addNetworkNote extends a wait if members should long have found a leader: either one exists, or they are enough to
// elect one. A blocked decision already names a better cause.
func (p *planner) addNetworkNote(d Decision) Decision {
	isolated := list.Filter(p.Members, func(m state.Member) bool { return state.IsLeaderless(m) && m.Agent.Etcd.Isolated })
	if d.Outcome != OutcomeWait || len(isolated) == 0 {
		return d
	}
	if !p.HasQuorum() && !etcd.HasQuorum(len(isolated), max(isolated[0].Agent.Etcd.Voters, len(p.ExpectedMembers()))) {
		return d
	}
	d.Message += fmt.Sprintf(" %s cannot reach the other members. If the namespace denies egress by default, set spec.networkPolicy.egress: Restricted. "+
		"Otherwise check DNS, and port 2380 between the pods.", list.Join(state.MemberNames(isolated)))
	if d.Phase == PhaseBootstrap { // A partition may heal, but this network has never worked.
		d.Outcome = OutcomeBlocked
	}
	return d
}
