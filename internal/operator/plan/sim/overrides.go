package sim

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

var budgetOverride = map[string]state.Failure{
	state.KindBudget + "/demo": {Cause: state.CauseOverridden, Message: "an admission policy overrides the budget"},
}

// observeOverride adds the budget of Options.IneffectiveApply, which no apply repairs.
func (s *State) observeOverride(o *state.Observation) {
	if s.options.IneffectiveApply {
		o.Objects = append(o.Objects, state.Object{Kind: state.KindBudget, Name: "demo", State: state.ObjectDrifted, Detail: "spec.minAvailable"})
	}
	if s.overrideKnown {
		o.RejectedActions = budgetOverride
	}
}

// addOverrideForgotten adds a restart of the operator, or the end of the minute for which it skips the apply.
func (s *State) addOverrideForgotten(out *transitions) {
	if s.overrideKnown {
		s.addTransition(out, overrideForgotten, 0, func(s *State) { s.overrideKnown = false })
	}
}

// checkBudgetInPlace checks that no planned change relies on an overridden budget.
func (s *State) checkBudgetInPlace(o operation) Violation {
	if !s.options.IneffectiveApply {
		return ""
	}
	stopsVoter := (o.kind == opRestartMember || o.kind == opRemoveMember) && s.isHealthy(int(o.ordinal)) && s.nodes[o.ordinal].pvc == pvcBound &&
		s.spec.replace != s.memberAt(int(o.ordinal))
	grows := o.kind == opAddLearner && int(o.ordinal) >= s.options.Members
	return violationIf(stopsVoter || grows, "a planned change relies on a budget that is not in place")
}

// checkOverrideOutcome is checkQuiescent for Options.IneffectiveApply: all repairs are done, and the override is reported.
func (s *State) checkOverrideOutcome(d decision.Decision) string {
	for i := range min(s.options.Members, int(s.spec.replicas)) {
		if !s.isHealthy(i) {
			return "an apply without effect keeps a member from being repaired"
		}
	}
	return violationUnless(d.Outcome == decision.OutcomeBlocked && d.Reason == reason.Overridden, "an apply has no effect, and it does not say so")
}
