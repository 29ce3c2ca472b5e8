package plan

import (
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/objects"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Next returns the one next step for a cluster. It is pure: it modifies no argument, and equal arguments give an equal
// decision. It cannot fail. If no rule applies, the outcome is OutcomeSteady.
func Next(desired state.Desired, observation state.Observation) decision.Decision {
	c := state.NewCluster(desired, observation)
	d := decision.WithholdLastResorts(c, applyRules(c))
	if d.Outcome != decision.OutcomeAct {
		for _, note := range notes {
			d = decision.AddNote(c, d, note(c, d))
		}
	}
	return d
}

func applyRules(c *state.Cluster) decision.Decision {
	for _, r := range rules {
		if d := r.decide(c); d != nil && !decision.IsDeferred(c, d) {
			d.Rule = r.name
			return objects.WithOverrides(c, *d)
		}
	}
	return reportSteady(c)
}

// rule is one entry of rules.go.
type rule struct {
	// name identifies the rule in logs and stories.
	name   string
	decide decision.Func
}

// inPhase sets the phase on all decisions of a rule.
func inPhase(phase decision.Phase, decide decision.Func) decision.Func {
	return func(c *state.Cluster) *decision.Decision {
		d := decide(c)
		if d != nil {
			d.Phase = phase
		}
		return d
	}
}
