package status

import (
	"fmt"

	"github.com/quorate/quorate/internal/plan"
)

// rotationMessage says what clients have to do while authorities are replaced, and
// until when.
func rotationMessage(r plan.Rotation, expiry string) string {
	return fmt.Sprintf("All certificates are valid. The first expires %s. %s", expiry, replacing(r))
}

// lostAuthorities says which authorities are lost, and what comes of it.
func lostAuthorities(certs plan.Certificates) string {
	next := "See condition Ready."
	if r := certs.Rotation; r != nil && (r.Stage == plan.RotationAnnounced || r.Stage == plan.RotationRetiring) {
		next = replacing(*r)
	}
	return unusable(certs) + ". " + next
}

func unusable(certs plan.Certificates) string {
	return fmt.Sprintf("The certificate authority in Secret %s is missing or unusable", plan.Quoted(certs.LostAuthorities))
}

// replacing tells of a rotation that has begun, and of the deadline that clients have in it, if any.
func replacing(r plan.Rotation) string {
	message := fmt.Sprintf("The certificate authorities are being replaced (%s).", r.Name)
	switch {
	case r.Until == "":
		return message
	case r.Stage == plan.RotationRetiring:
		return fmt.Sprintf("%s Clients must load the certificate from their Secret again before %s: the new authority has signed it. The old ones are not trusted from then on.", message, r.Until)
	default:
		return fmt.Sprintf("%s Clients must load ca.crt from their Secret again before %s: it has the new authorities beside the old ones. The new ones sign from then on.", message, r.Until)
	}
}
