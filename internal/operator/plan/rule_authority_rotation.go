package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// finishRotationStep ends a step that was cut short, before anybody is told of the half of it
// that was done: members would restart for each half.
func finishRotationStep(w *planner) *Decision {
	r := w.Certificates.Rotation
	if r == nil || !r.Lagging || !w.WasFormed() || len(w.Certificates.Foreign) > 0 {
		return nil
	}
	if slices.ContainsFunc(w.Voters(), func(s state.ListedMember) bool { return s.Replica == nil || s.Replica.Trust != state.TrustLoaded }) {
		return nil
	}
	return act(action.RotateAuthorities{Name: r.Name, From: r.Stage}, reason.RotatingCertificateAuthorities, rotationStep(r))
}

// rotateCAs replaces the authorities: the new ones are trusted beside the old, then
// sign, then are trusted alone. Each stage begins once every member has loaded
// the one before; the restarts for that are a rollout.
func rotateCAs(w *planner) *Decision {
	r := w.Certificates.Rotation
	if r == nil || !w.WasFormed() || len(w.Certificates.Foreign) > 0 || r.Stage == state.RotationOver {
		return nil // members are never told of what their Secret does not get
	}
	if learners := w.Learners(); len(learners) > 0 {
		return nil // seen through first
	}
	if notReady := w.NotReadyVotersExcept(state.ListedMember{}); len(notReady) > 0 {
		return awaitListed(notReady, reason.RotatingCertificateAuthorities, fmt.Sprintf("The certificate authorities are replaced (%s) once every voter is healthy and has caught up. Waiting for %s.", r.Name, w.ExplainNotReady(notReady)))
	}
	for _, s := range w.Voters() {
		if s.Replica.Trust == "" {
			return blocked(reason.RotatingCertificateAuthorities, fmt.Sprintf("The certificate authorities cannot be replaced yet (%s): %s does not report which authorities it trusts. Restart it: kubectl delete pod %s.", r.Name, s, s.Replica.Name))
		}
	}
	if r.Stage != state.RotationNotBegun {
		for _, s := range w.Voters() {
			if s.Replica.Trust != state.TrustLoaded {
				return wait(reason.RotatingCertificateAuthorities, fmt.Sprintf("The certificate authorities are being replaced (rotate-ca=%s). Waiting until the kubelet has updated the CA bundle of %s, which takes up to two minutes.", r.Name, s))
			}
		}
	}
	if r.Until != "" {
		return nil // the conditions tell
	}
	return act(action.RotateAuthorities{Name: r.Name, From: r.Stage}, reason.RotatingCertificateAuthorities, rotationStep(r))
}

func rotationStep(r *state.Rotation) string {
	switch r.Stage {
	case state.RotationNotBegun:
		return fmt.Sprintf("Replacing the certificate authorities (%s): creating new ones, which are trusted beside the old ones.", r.Name)
	case state.RotationAnnounced:
		return fmt.Sprintf("Replacing the certificate authorities (%s): all members trust the new ones, which sign from now on.", r.Name)
	default:
		return fmt.Sprintf("Replacing the certificate authorities (%s): the new ones have signed all certificates, and the old ones are no longer trusted.", r.Name)
	}
}
