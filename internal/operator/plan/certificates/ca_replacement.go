package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// replaceLostCAs replaces the lost CAs of a hibernated cluster when the user requests a rotation. This is the way to
// recover if the operator's own certificate was lost with them.
func replaceLostCAs(p *planner) *Decision {
	rotation := p.Certificates.Rotation
	if rotation == nil || rotation.Stage == state.RotationComplete || len(p.Certificates.LostCAs) == 0 || !p.areCAsInUse() || !p.isFullyHibernated() {
		return nil
	}
	if rotation.Stage != state.RotationNotStarted && !p.Certificates.OperatorLockedOut && !p.Certificates.MemberCertsLost {
		return nil // Clients were promised a grace period. The rotation continues when the members run again.
	}
	return act(action.ReplaceAuthorities{Name: rotation.Name}, reason.RotatingCertificateAuthorities,
		fmt.Sprintf("Replacing the lost certificate authorities (%s) while no member runs. Clients must load their Secret again.", rotation.Name))
}

// isFullyHibernated reports whether the cluster is hibernated and all of its pods are gone.
func (p *planner) isFullyHibernated() bool {
	return p.Hibernated && p.StatefulSetReplicas <= 0 && len(p.MembersWithPods()) == 0
}
