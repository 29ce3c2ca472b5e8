package decision

import (
	"slices"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// One slow answer is no diagnosis. Rules give their advice regardless of how long an outage has lasted, and this file holds back
// what deletes data or gives up. Advice for a cause that cannot end by itself says so with Proven.

// IfLasting marks a blocked decision that only waits, without advice, while the outage is new. It returns d.
func (d *Decision) IfLasting() *Decision {
	d.NeedsLastingOutage = true
	return d
}

// WithholdLastResorts returns the decision as users may see it now.
func WithholdLastResorts(c *state.Cluster, d Decision) Decision {
	if !c.OutageIsNew {
		return d
	}
	if d.NeedsLastingOutage {
		d.Outcome, d.Message.Advice, d.Replaceable = OutcomeWait, nil, nil
		d.Note("Quorate waits to see whether this lasts")
	}
	if given := d.Message.Advice; slices.ContainsFunc(given, isPremature) {
		d.Message.Advice, d.Replaceable = slices.DeleteFunc(slices.Clone(given), isPremature), nil
	}
	return d
}

// AddNote returns a decision that has passed WithholdLastResorts with a note.
func AddNote(c *state.Cluster, d Decision, n Note) Decision {
	shown := WithholdLastResorts(c, Decision{Message: n.Message}).Message
	if n.Blocks && len(shown.Advice) > 0 {
		d.Outcome = OutcomeBlocked
	}
	if n.IsBestAdvice {
		d.Message.Advice = message.New("", shown.Advice...).Advise(d.Message.Advice...).Advice
	}
	return *d.Join(shown)
}

func isPremature(a advice.Advice) bool { return a.IsLastResort && !a.IsProven }
