package decision

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// One slow answer is no diagnosis. Advice that deletes data or gives up a member or a restore goes through this file,
// unless its cause is proven and cannot end by itself, such as a failed Job or a corrupt log. The stories check that.

// LastResort returns the advice once the outage has lasted, and "" until then.
func LastResort(c *state.Cluster, advice string) string {
	if c.OutageIsNew {
		return ""
	}
	return advice
}

// BlockedOnceLasted waits while the outage is new, and is then blocked with the advice. Both texts are whole sentences.
func BlockedOnceLasted(c *state.Cluster, reasonCode reason.Reason, cause, advice string) *Decision {
	if c.OutageIsNew {
		return Wait(reasonCode, cause+" Quorate waits to see whether this lasts.")
	}
	return Blocked(reasonCode, cause+" "+advice)
}
