package certificates

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// FinishRotationStep completes an interrupted step of a CA rotation before its partial result is distributed.
// Otherwise, the members would restart once for each part.
func FinishRotationStep(c *state.Cluster) *decision.Decision {
	rotation := c.Certificates.Rotation
	if rotation == nil || !rotation.StepInterrupted || !c.WasFormed() || len(c.Certificates.MismatchedSecrets) > 0 {
		return nil
	}
	if slices.ContainsFunc(c.Voters(), func(l state.ListedMember) bool { return l.Replica == nil || l.Replica.Trust != state.TrustLoaded }) {
		return nil
	}
	return decision.Act(action.RotateAuthorities{Name: rotation.Name, From: rotation.Stage}, reason.RotatingCertificateAuthorities, rotationStepMessage(rotation))
}

// RotateCAs replaces the CAs in three stages: the new CAs are trusted in addition to the old ones, then they sign,
// then only they are trusted. A stage starts once every member has loaded the previous one. The rollout rule performs
// the restarts.
func RotateCAs(c *state.Cluster) *decision.Decision {
	rotation := c.Certificates.Rotation
	if rotation == nil || !c.WasFormed() || len(c.Certificates.MismatchedSecrets) > 0 || rotation.Stage == state.RotationComplete {
		return nil // A mismatched Secret is not updated, so the members would never receive the next stage.
	}
	if learners := c.Learners(); len(learners) > 0 {
		return nil // The learner must finish joining first.
	}
	if notReady := c.NotReadyVotersExcept(state.ListedMember{}); len(notReady) > 0 {
		return decision.AwaitListed(notReady, reason.RotatingCertificateAuthorities, fmt.Sprintf(
			"The certificate authorities are replaced (%s) once every voter is healthy and has caught up. Waiting for %s.",
			rotation.Name, c.ExplainNotReady(notReady)))
	}
	for _, voter := range c.Voters() {
		if voter.Replica.Trust == "" {
			return decision.Blocked(reason.RotatingCertificateAuthorities,
				fmt.Sprintf("The CAs cannot be replaced yet (%s), because %s does not report which ones it trusts", rotation.Name, voter),
				advice.RestartPod.With("pod", voter.Replica.Name))
		}
	}
	if rotation.Stage != state.RotationNotStarted {
		for _, voter := range c.Voters() {
			if voter.Replica.Trust != state.TrustLoaded {
				return decision.Wait(reason.RotatingCertificateAuthorities, fmt.Sprintf(
					"The certificate authorities are being replaced (rotate-ca=%s). "+
						"Waiting until the kubelet has updated the CA bundle of %s, which takes up to two minutes.",
					rotation.Name, voter))
			}
		}
	}
	if d := awaitUserSecrets(c, rotation); d != nil {
		return d
	}
	if rotation.GracePeriodEnd != "" {
		return nil // The conditions report the grace period.
	}
	return decision.Act(action.RotateAuthorities{Name: rotation.Name, From: rotation.Stage}, reason.RotatingCertificateAuthorities, rotationStepMessage(rotation))
}

func rotationStepMessage(rotation *state.Rotation) string {
	switch rotation.Stage {
	case state.RotationNotStarted:
		return fmt.Sprintf("Replacing the certificate authorities (%s): creating new ones, which are trusted beside the old ones.", rotation.Name)
	case state.RotationAnnounced:
		return fmt.Sprintf("Replacing the certificate authorities (%s): all members trust the new ones, which sign from now on.", rotation.Name)
	default:
		return fmt.Sprintf(
			"Replacing the certificate authorities (%s): the new ones have signed all certificates, and the old ones are no longer trusted.",
			rotation.Name)
	}
}
