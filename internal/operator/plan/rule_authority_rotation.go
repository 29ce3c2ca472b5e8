package plan

import (
	"fmt"
	"slices"
)

// Rotation is the replacement of a cluster's authorities by new ones. When one is due, by age or by
// annotation, is judged in observe/authority_rotation.go.
type Rotation struct {
	// Name tells it from earlier ones.
	Name string
	// Stage is how far all authorities have come.
	Stage RotationStage
	// Lagging: a step was cut short, and some authorities have come further.
	Lagging bool
	// Until is how long clients have to take what is new, RFC 3339; empty when
	// that is over.
	Until string
}

// RotationStage is a stage of a rotation; the last is the end of it.
type RotationStage string

const (
	RotationNotBegun  RotationStage = "NotBegun"
	RotationAnnounced RotationStage = "Announced"
	RotationRetiring  RotationStage = "Retiring"
	RotationOver      RotationStage = "Rotated"
)

// RotateAuthorities takes the authorities one stage further.
type RotateAuthorities struct {
	Name string
	From RotationStage
}

func (RotateAuthorities) action() {}

func (a RotateAuthorities) String() string {
	return fmt.Sprintf("RotateAuthorities %s from %s", a.Name, a.From)
}

// inProgress reports whether a rotation was begun and is not over.
func (r *Rotation) inProgress() bool {
	return r != nil && (r.Stage == RotationAnnounced || r.Stage == RotationRetiring)
}

// finishRotationStep ends a step that was cut short, before anybody is told of the half of it
// that was done: members would restart for each half.
func finishRotationStep(w *world) *Decision {
	r := w.Certificates.Rotation
	if r == nil || !r.Lagging || !w.WasFormed() || len(w.Certificates.Foreign) > 0 {
		return nil
	}
	if slices.ContainsFunc(w.voters(), func(s listedMember) bool { return s.at == nil || s.at.Trust != TrustLoaded }) {
		return nil
	}
	return act(RotateAuthorities{r.Name, r.Stage}, ReasonRotatingAuthorities, rotationStep(r))
}

// authorityRotation replaces the authorities: the new ones are trusted beside the old, then
// sign, then are trusted alone. Each stage begins once every member has loaded
// the one before; the restarts for that are a rollout.
func authorityRotation(w *world) *Decision {
	r := w.Certificates.Rotation
	if r == nil || !w.WasFormed() || len(w.Certificates.Foreign) > 0 || r.Stage == RotationOver {
		return nil // members are never told of what their Secret does not get
	}
	if learners := w.learners(); len(learners) > 0 {
		return nil // seen through first
	}
	if notReady := w.notReady(listedMember{}); len(notReady) > 0 {
		return awaitListed(notReady, ReasonRotatingAuthorities, fmt.Sprintf("The certificate authorities are replaced (%s) once every voter is healthy and has caught up. Waiting for %s.", r.Name, w.whyNotReady(notReady)))
	}
	for _, s := range w.voters() {
		if s.at.Trust == "" {
			return blocked(ReasonRotatingAuthorities, fmt.Sprintf("The certificate authorities cannot be replaced yet (%s): %s runs an older release, which does not report whom it trusts. Restart it: kubectl delete pod %s.", r.Name, s, s.at.Name))
		}
	}
	if r.Stage != RotationNotBegun {
		for _, s := range w.voters() {
			if s.at.Trust != TrustLoaded {
				return wait(ReasonRotatingAuthorities, fmt.Sprintf("The certificate authorities are being replaced (rotate-ca=%s). Waiting until the kubelet has updated the CA bundle of %s, which takes up to two minutes.", r.Name, s))
			}
		}
	}
	if r.Until != "" {
		return nil // the conditions tell
	}
	return act(RotateAuthorities{r.Name, r.Stage}, ReasonRotatingAuthorities, rotationStep(r))
}

func rotationStep(r *Rotation) string {
	switch r.Stage {
	case RotationNotBegun:
		return fmt.Sprintf("Replacing the certificate authorities (%s): creating new ones, which are trusted beside the old ones.", r.Name)
	case RotationAnnounced:
		return fmt.Sprintf("Replacing the certificate authorities (%s): all members trust the new ones, which sign from now on.", r.Name)
	default:
		return fmt.Sprintf("Replacing the certificate authorities (%s): the new ones have signed all certificates, and the old ones are no longer trusted.", r.Name)
	}
}
