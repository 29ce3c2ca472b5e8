package plan

import "github.com/quorate/quorate/api/reason"

// One slow answer is no diagnosis. Advice that deletes data or gives up a member or a restore goes through this file,
// unless its cause is proven and cannot end by itself, such as a failed Job or a corrupt log. The stories check that.

// lastResort returns the advice once the outage has lasted, and "" until then.
func (p *planner) lastResort(advice string) string {
	if p.OutageIsNew {
		return ""
	}
	return advice
}

// blockedOnceLasted waits while the outage is new, and is then blocked with the advice. Both texts are whole sentences.
func (p *planner) blockedOnceLasted(reasonCode reason.Reason, cause, advice string) *Decision {
	if p.OutageIsNew {
		return wait(reasonCode, cause+" Quorate waits to see whether this lasts.")
	}
	return blocked(reasonCode, cause+" "+advice)
}
