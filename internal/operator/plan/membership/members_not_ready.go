package membership

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// AwaitUnhealthyMembers waits for voters that are not healthy. An unreachable member does not count as lost, and is
// left unchanged.
func AwaitUnhealthyMembers(c *state.Cluster) *decision.Decision {
	unhealthy := slices.DeleteFunc(c.Voters(), func(l state.ListedMember) bool { return l.Replica == nil || l.Replica.IsHealthy() })
	if len(unhealthy) == 0 {
		return nil
	}
	replicas := state.Replicas(unhealthy)
	if d := checkHashMajority(c); d != nil { // Do not offer a replacement: only the unavailable member can break the tie.
		d.Message.Advice = nil
		return d.Note(fmt.Sprintf("Only the data of %s can tell who is right", list.Join(state.MemberNames(replicas))), state.NotReadyMessages(replicas)).
			Advise(state.AdviceFor(replicas...)...).OrInspect(replicas)
	}

	// An outvoted member has withdrawn from its clients. It does not come back by waiting.
	hasOtherCause := func(m state.Member) bool {
		return m.Agent == nil || m.Agent.Etcd == nil || m.Agent.Etcd.Withheld != memberapi.WithheldOutvoted
	}
	if d := ReportHashMismatch(c); d != nil && !slices.ContainsFunc(replicas, hasOtherCause) {
		return d
	}

	cause := fmt.Sprintf("%s Waiting for %s", describeAvailability(c), state.NotReadyMessages(replicas))
	return decision.WithReplaceAdvice(c, unhealthy, decision.AwaitMembers(replicas, reason.MemberNotReady, cause))
}

// describeAvailability says whether a cluster that answers the operator also serves clients. Its members elect a leader
// before their pods are ready.
func describeAvailability(c *state.Cluster) string {
	switch healthy, voters := c.CountHealthyVoters(), len(c.Voters()); {
	case etcd.HasQuorum(healthy, voters):
		return "The cluster has a quorum."
	case c.Record.Restore.InProgress():
		return fmt.Sprintf("EtcdRestore %q has restored the data, and the members are starting.", c.Record.Restore.Name)
	default:
		return fmt.Sprintf("etcd has a leader, but %d of %d voters are not ready for clients.", voters-healthy, voters)
	}
}
