package plan

import "github.com/quorate/quorate/internal/operator/plan/state"

// Next returns the one next step for a cluster. It is pure: it modifies no argument, and equal arguments give an equal
// decision. It cannot fail. If no rule applies, the outcome is OutcomeSteady.
func Next(desired state.Desired, observation state.Observation) Decision {
	p := newPlanner(desired, observation)
	for _, r := range rules {
		if d := r.decide(p); d != nil && !p.isDeferred(d) {
			d.Rule = r.name
			return p.addNotes(p.withOverrides(*d))
		}
	}
	return p.addNotes(reportSteady(p))
}

// planner is the receiver of the rules and their helpers. It adds decisions to the facts of state.Cluster.
type planner struct{ state.Cluster }

func newPlanner(desired state.Desired, observation state.Observation) *planner {
	p := &planner{state.Cluster{Desired: desired, Observation: observation}}
	p.AutoRecover = p.AutoRecover && p.RequiredFence() == 0 // A survivor that has missed the fence would accept writes beside the other side of the move.
	return p
}

// rule is one entry of rules.go.
type rule struct {
	// name identifies the rule in logs and stories.
	name   string
	decide decideFunc
}

// decideFunc returns a decision, or nil if its rule does not apply.
type decideFunc func(*planner) *Decision

// inPhase sets the phase on all decisions of a rule.
func inPhase(phase Phase, decide decideFunc) decideFunc {
	return func(p *planner) *Decision {
		d := decide(p)
		if d != nil {
			d.Phase = phase
		}
		return d
	}
}
