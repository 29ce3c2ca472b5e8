package certificates

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ReplaceLostCAs replaces the lost CAs of a hibernated cluster when the user requests a rotation. This is the way to
// recover if the operator's own certificate was lost with them.
func ReplaceLostCAs(c *state.Cluster) *decision.Decision {
	rotation := c.Certificates.Rotation
	if rotation == nil || rotation.Stage == state.RotationComplete || len(c.Certificates.LostCAs) == 0 || !areCAsInUse(c) || !isFullyHibernated(c) {
		return nil
	}
	if rotation.Stage != state.RotationNotStarted && !c.Certificates.OperatorLockedOut && !c.Certificates.MemberCertsLost {
		return nil // Clients were promised a grace period. The rotation continues when the members run again.
	}
	return decision.Act(action.ReplaceAuthorities{Name: rotation.Name}, reason.RotatingCertificateAuthorities,
		fmt.Sprintf("Replacing the lost certificate authorities (%s) while no member runs. Clients must load their Secret again.", rotation.Name))
}

// isFullyHibernated reports whether the cluster is hibernated and all of its pods are gone.
func isFullyHibernated(c *state.Cluster) bool {
	return c.Hibernated && c.StatefulSetReplicas <= 0 && len(c.MembersWithPods()) == 0
}
