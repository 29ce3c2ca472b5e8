package plan

import (
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// withRolloutSlot marks the decisions of a rule that need a rollout slot, and skips the rule while there is none.
func withRolloutSlot(decide decideFunc) decideFunc {
	return func(p *planner) *Decision {
		if p.isRolloutQueued() {
			return nil
		}
		d := decide(p)
		if d != nil {
			d.NeedsRolloutSlot = d.Outcome != OutcomeBlocked && p.canRolloutWait()
		}
		return d
	}
}

func (p *planner) isRolloutQueued() bool { return p.RolloutLimitReached && p.canRolloutWait() }

// canRolloutWait reports whether no repair can depend on the rollout. A new spec may be what brings a member back or
// raises a full database's quota. A restore needs a validated spec, and a CA rotation must end before the CA expires.
func (p *planner) canRolloutWait() bool {
	return p.HasQuorum() && p.CountHealthyVoters() >= max(len(p.Etcd.Members), p.Desired.Replicas) &&
		len(p.FullDatabases()) == 0 && len(p.NamesOnNearlyFullVolumes()) == 0 && p.RestoreRequest == nil &&
		!slices.ContainsFunc(p.Members, func(m state.Member) bool { return m.Trust == state.TrustOnDisk })
}

// reportQueuedRollout reports a rollout that waits for a slot.
func reportQueuedRollout(p *planner) *Decision {
	if !p.isRolloutQueued() {
		return nil
	}
	if _, outdated := p.nextOutdatedVoter(); !outdated && !p.Template.Changes.Any() {
		return nil
	}
	return wait(reason.RolloutQueued, "The members must restart, but the operator has reached its limit of concurrent rollouts. "+
		"All voters are healthy. Wait for this cluster's turn, or raise the operator's flag --max-concurrent-rollouts.")
}
