package status

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
)

func certificatesValid(v View) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionCertificatesValid, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonCertificatesValid}
	certs := v.Observation.Certificates
	valid := "All certificates are valid. The first expires " + certs.Expiry
	if slices.ContainsFunc(v.Observation.Members, func(m plan.Member) bool { return m.Trust == plan.TrustAwaited }) {
		valid = "The certificates in the Secrets are valid, but some pods still have earlier ones. The first expires " + certs.Expiry
	}
	switch {
	case v.Observation.LostAuthority():
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonCertificateAuthorityLost, lostAuthorities(certs)
	case len(certs.Sources) > 0:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(certs.Sources[0].Reason), certs.SourcesMessage()
	case len(certs.Problems) > 0 && len(certs.Wanted) == 0: // what is about to be issued anew is no fault
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonSecretInvalid, strings.Join(certs.Problems, "; ")
	case len(certs.Wanted) > 0 || len(certs.LostAuthorities) > 0:
		reason, message := v.issuing()
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason), message
	case certs.Rotation != nil && certs.Rotation.Until != "":
		c.Message = valid + ". " + replacing(*certs.Rotation)
	case certs.IssuerFrom != "":
		c.Message = valid + fmt.Sprintf(". From %s members use certificates of the issuer in spec.tls.issuerRef. Before that, clients must load ca.crt from their Secret again: it has the issuer's authority beside the old one.", certs.IssuerFrom)
	case certs.Expiry == "":
		c.Status, c.Reason, c.Message = metav1.ConditionUnknown, string(v.Decision.Reason), "The certificates have not been checked yet."
	case certs.Elsewhere:
		c.Message = valid + ". You renew those in spec.tls.secretRefs yourself."
	default:
		c.Message = valid + " and is renewed before that."
	}
	return c
}

// issuing says that certificates are being issued, or what keeps Quorate from it.
func (v View) issuing() (plan.Reason, string) {
	switch {
	case len(v.Observation.Certificates.Wanted) == 0:
	case v.Decision.Reason == plan.ReasonPaused:
		return plan.ReasonPaused, v.overdue() + ", and spec.paused is true."
	case v.Observation.Refused[plan.Name(plan.IssueCertificates{})] != "":
		return plan.ReasonForbidden, v.overdue() + ", and Kubernetes refuses that. See condition Stalled."
	case v.Decision.Outcome == plan.OutcomeBlocked:
		return v.Decision.Reason, v.overdue() + ", but Quorate cannot continue. See condition Stalled."
	}
	return plan.ReasonCertificates, "Certificates are being issued."
}

// overdue says which certificates are to be issued or renewed.
func (v View) overdue() string {
	certs := v.Observation.Certificates
	if !certs.Due {
		return fmt.Sprintf("Certificates must be issued (%s)", strings.Join(certs.Wanted, ", "))
	}
	return fmt.Sprintf("Certificates must be renewed (%s; the first expires %s)", strings.Join(certs.Wanted, ", "), certs.Expiry)
}

// lostAuthorities says which authorities are lost, and what comes of it.
func lostAuthorities(certs plan.Certificates) string {
	if r := certs.Rotation; r != nil && (r.Stage == plan.RotationAnnounced || r.Stage == plan.RotationRetiring) {
		return fmt.Sprintf("The old certificate authority of Secret %s was lost. %s This condition is True again when the replacement is complete, or earlier.",
			plan.Quoted(certs.LostAuthorities), replacing(*r))
	}
	return unusable(certs) + ". See condition Ready."
}

func unusable(certs plan.Certificates) string {
	return fmt.Sprintf("The certificate authority in Secret %s is missing or unusable", plan.Quoted(certs.LostAuthorities))
}

// replacing tells of a rotation that has begun, and of the deadline that clients have in it, if any.
func replacing(r plan.Rotation) string {
	message := fmt.Sprintf("The certificate authorities are being replaced (rotate-ca=%s).", r.Name)
	switch {
	case r.Until == "":
		return message
	case r.Stage == plan.RotationRetiring:
		return fmt.Sprintf("%s Clients must load the certificate from their Secret again before %s: the new authority has signed it. After that time the old authorities are not trusted. To wait less, lower spec.tls.authorityGrace.", message, r.Until)
	default:
		return fmt.Sprintf("%s Clients must load ca.crt from their Secret again before %s: it has the new authorities beside the old ones. After that time the new ones sign. To wait less, lower spec.tls.authorityGrace.", message, r.Until)
	}
}
