package plan

import "fmt"

// ReplaceAuthorities makes all authorities and certificates anew, at once: no process
// runs that trusts the old ones.
type ReplaceAuthorities struct{ Name string }

func (ReplaceAuthorities) action() {}

func (a ReplaceAuthorities) String() string { return "ReplaceAuthorities for " + a.Name }

// authorityReplacement replaces lost authorities of a cluster that is hibernated, when a person
// asks for new ones. It is the way out where the operator's own certificate went with them.
func authorityReplacement(w *world) *Decision {
	r := w.Certificates.Rotation
	if r == nil || r.Stage == RotationOver || len(w.Certificates.LostAuthorities) == 0 || !w.trusted() || !w.fullyHibernated() {
		return nil
	}
	if r.Stage != RotationNotBegun && !w.Certificates.OperatorLockedOut && !w.Certificates.Unsigned {
		return nil // clients were promised time: it goes on once members run again
	}
	return act(ReplaceAuthorities{r.Name}, ReasonRotatingAuthorities, fmt.Sprintf("Replacing the lost certificate authorities (%s) while no member runs. Clients must load their Secret again.", r.Name))
}

// fullyHibernated reports whether a hibernated cluster has no pod any more.
func (w *world) fullyHibernated() bool {
	return w.Hibernated && w.Pods <= 0 && len(w.withPods()) == 0
}
