package plan

import (
	"fmt"
	"strings"
)

// Deferrable reports whether everything else can go on where an action is refused for good.
// What the others do is needed first. Of a StatefulSet that somebody has changed a pod may come without
// its volume, for instance: its data would seem to be lost.
func Deferrable(a Action) bool {
	switch a := a.(type) {
	case ExpandVolumes, DeleteStaleClaim, DeleteEmptyClaim, ValidateSpec, VerifyBackup, UpdateTemplate, UpdatePod:
		return true
	case Apply:
		return a.Optional
	case RecreateStatefulSet:
		return a.Optional
	case IssueCertificates:
		return a.Early
	default:
		return false
	}
}

// deferred reports whether what a rule decides was refused for good a moment ago: the rules
// below go on, and one of them says so.
func (w *world) deferred(d *Decision) bool {
	return d.Outcome == OutcomeAct && Deferrable(d.Action) && w.Refused[Name(d.Action)] != ""
}

// refusal says what was refused; nil when nothing was.
func (w *world) refusal(action Action, what string) *Decision {
	why := w.Refused[Name(action)]
	switch {
	case why == "":
		return nil
	case strings.Contains(why, "exceeded quota"):
		return blocked(ReasonQuotaExceeded, fmt.Sprintf("%s: %s. Raise the namespace's ResourceQuota%s. Quorate tries again every minute. %s.", what, why, w.alternative(action), meanwhile(action)))
	default:
		return blocked(ReasonForbidden, fmt.Sprintf("%s: %s. Fix the cause of this refusal%s. Quorate tries again every minute. %s.", what, why, w.alternative(action), meanwhile(action)))
	}
}

// alternative is what a person can do instead.
func (w *world) alternative(action Action) string {
	switch action.(type) {
	case ExpandVolumes:
		return ", or set spec.storage.size back to " + bytes(w.smallestClaimSize())
	case DeleteStaleClaim, RecreateStatefulSet:
		return ""
	default:
		return ", or revert the spec"
	}
}

// meanwhile is what happens while an action is refused. The rule of rollouts comes before those of maintenance.
func meanwhile(action Action) string {
	switch action.(type) {
	case ValidateSpec, UpdateTemplate:
		return "CA rotation and defragmentation are on hold. A member that loses its data is still replaced"
	default:
		return "Everything else continues"
	}
}
