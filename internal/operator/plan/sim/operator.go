package sim

import (
	"cmp"
	"reflect"

	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
)

// addOperatorStep adds the operator's next fault-free transition: a decision, or an effect of the pending operation.
// Any other transition can occur between the two.
func (s *State) addOperatorStep(out *transitions) {
	if s.pending.kind != opNone {
		next := *s
		if next.pending = next.applyEffect(s.pending); s.isCoarse() {
			next.applyAllEffects(next.pending) // The agents are called concurrently: see addPartialDeliveries.
			next.pending = operation{}
		}
		out.addWithOperation(operatorActed, 0, next, s.pending)
		return
	}
	observation := s.observe(false)
	d := plan.Next(s.desired(), observation)
	next := *s
	next.staleCache = cachedNode{}
	next.remember(&observation)
	next.violation = cmp.Or(next.violation, s.checkStatusOnce(&observation, &d))
	if d.Action == nil || s.isOutOfScope(d.Action) || next.violation != s.violation {
		if *s != next {
			out.add(operatorDecided, 0, next)
		}
		return
	}
	live := !action.Describe(d.Action).AllowCached && !s.options.SkipLiveCheck
	if live && s.staleCache.ordinal != 0 {
		if liveDecision := s.Decide(true); !reflect.DeepEqual(liveDecision.Action, d.Action) {
			out.add(operatorDecided, 0, next) // The operator drops the decision and reconciles again.
			return
		}
	}
	next.pending = s.newOperation(d.Action, live)
	next.violation = cmp.Or(s.checkColdStartAction(d.Action), s.checkAction(d.Action))
	next.exemptUnwitnessed()
	if s.bootstrap.recordedCluster == 0 || s.isCoarse() {
		next.violation = cmp.Or(next.violation, checkBootstrap(d.Action, s.observe(live)))
	}
	next.violation = cmp.Or(next.violation, s.checkDataLoss(next.pending), s.checkBudgetInPlace(next.pending))
	next.recordViolationIf(s.spec.paused, "a paused cluster is acted on")
	out.add(operatorDecided, 0, next)
}

// scope restricts an exploration to one part of the planner. Changes to a formed cluster are explored in scopeFull,
// and are omitted from the specialized scopes.
type scope uint8

const (
	scopeFull scope = iota
	scopeBootstrap
	scopeSurvivor
	scopeRestore
	scopeColdStart
	// scopeStory is the scope of a Story. It omits no action, and does not renumber IDs or clear the grant to merge states.
	scopeStory
)

// isCoarse reports whether the scope ignores the identity of the leader and applies all effects of an operation in one
// transition.
func (s *State) isCoarse() bool { return s.scope == scopeBootstrap || s.scope == scopeRestore }

// isOutOfScope reports whether the scope omits an action, because that changes a formed cluster.
func (s *State) isOutOfScope(a action.Action) bool {
	if s.scope == scopeColdStart {
		return isAfterColdStart(a)
	}

	switch a.(type) {
	case action.ScaleStatefulSet: // A recovery may need more pods before it has a leader.
		return s.scope == scopeBootstrap || s.scope == scopeSurvivor && s.hasLeader()
	case action.AddLearner, action.AuthorizeLearner, action.Promote, action.LeaveService, action.MoveLeader, action.RemoveMember,
		action.DeleteStaleClaim, action.DeleteEmptyClaim, action.ForceDeletePod, action.CompleteRestore:
		return s.scope == scopeBootstrap || s.scope == scopeSurvivor
	default:
		return false
	}
}

// Decide runs the planner on the operator's observation. If live is false, the observation comes from the cache and
// may be stale.
func (s *State) Decide(live bool) decision.Decision {
	return plan.Next(s.desired(), s.observe(live))
}
