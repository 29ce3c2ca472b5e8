package rollout

import (
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// WithRolloutSlot marks the decisions of a rule that need a rollout slot, and skips the rule while there is none.
func WithRolloutSlot(decide decision.Func) decision.Func {
	return func(c *state.Cluster) *decision.Decision {
		if isRolloutQueued(c) {
			return nil
		}
		d := decide(c)
		if d != nil {
			d.NeedsRolloutSlot = d.Outcome != decision.OutcomeBlocked && canRolloutWait(c)
		}
		return d
	}
}

func isRolloutQueued(c *state.Cluster) bool { return c.RolloutLimitReached && canRolloutWait(c) }

// canRolloutWait reports whether no repair can depend on the rollout. A new spec may be what brings a member back or
// raises a full database's quota. A restore needs a validated spec, and a CA rotation must end before the CA expires.
func canRolloutWait(c *state.Cluster) bool {
	return c.HasQuorum() && c.CountHealthyVoters() >= max(len(c.Etcd.Members), c.Desired.Replicas) &&
		len(c.FullDatabases()) == 0 && len(c.NamesOnNearlyFullVolumes()) == 0 && c.RestoreRequest == nil &&
		!slices.ContainsFunc(c.Members, func(m state.Member) bool { return m.Trust == state.TrustOnDisk })
}

// ReportQueuedRollout reports a rollout that waits for a slot.
func ReportQueuedRollout(c *state.Cluster) *decision.Decision {
	if !isRolloutQueued(c) {
		return nil
	}
	if _, outdated := NextOutdatedVoter(c); !outdated && !c.Template.Changes.Any() {
		return nil
	}
	return decision.Wait(reason.RolloutQueued, "The members must restart, but the operator has reached its limit of concurrent rollouts. "+
		"All voters are healthy, and this cluster waits for its turn").Advise(advice.RaiseRolloutLimit)
}
