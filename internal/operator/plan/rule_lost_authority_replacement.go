package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// replaceLostCAs replaces lost authorities of a cluster that is hibernated, when a person
// asks for new ones. It is the way out where the operator's own certificate went with them.
func replaceLostCAs(w *planner) *Decision {
	r := w.Certificates.Rotation
	if r == nil || r.Stage == state.RotationOver || len(w.Certificates.LostAuthorities) == 0 || !w.trusted() || !w.fullyHibernated() {
		return nil
	}
	if r.Stage != state.RotationNotBegun && !w.Certificates.OperatorLockedOut && !w.Certificates.Unsigned {
		return nil // clients were promised time: it goes on once members run again
	}
	return act(action.ReplaceAuthorities{Name: r.Name}, reason.RotatingCertificateAuthorities, fmt.Sprintf("Replacing the lost certificate authorities (%s) while no member runs. Clients must load their Secret again.", r.Name))
}

// fullyHibernated reports whether a hibernated cluster has no pod any more.
func (w *planner) fullyHibernated() bool {
	return w.Hibernated && w.Pods <= 0 && len(w.MembersWithPods()) == 0
}
