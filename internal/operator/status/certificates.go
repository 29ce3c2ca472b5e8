package status

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func certificatesValidCondition(v View) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionCertificatesValid, Status: metav1.ConditionTrue, Reason: string(reason.CertificatesValid)}
	certs := v.Observation.Certificates
	validMessage := "All certificates are valid. The first expires " + certs.EarliestExpiry
	if slices.ContainsFunc(v.Observation.Members, func(m state.Member) bool { return m.Trust == state.TrustPending }) {
		validMessage = "The certificates in the Secrets are valid, but some pods still have earlier ones. The first expires " + certs.EarliestExpiry
	}
	switch {
	case v.Observation.HasLostCA():
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.CertificateAuthorityLost), describeLostCAs(certs)
	case len(certs.ExternalProblems) > 0:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(certs.ExternalProblems[0].Reason), certs.ExternalProblemsMessage()
	case len(certs.Problems) > 0 && len(certs.SecretsToIssue) == 0: // A Secret that is about to be reissued is not reported as invalid.
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.SecretInvalid), strings.Join(certs.Problems, "; ")
	case len(certs.SecretsToIssue) > 0 || len(certs.LostCAs) > 0:
		reason, message := v.describeIssuance()
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason), message
	case certs.Rotation != nil && certs.Rotation.GracePeriodEnd != "":
		c.Reason, c.Message = string(reason.RotatingCertificateAuthorities), validMessage+". "+describeRotation(*certs.Rotation)
	case certs.IssuerSwitchTime != "":
		c.Message = validMessage + fmt.Sprintf(". From %s members use certificates of the issuer in spec.tls.issuerRef. "+
			"Before that, clients must load ca.crt from their Secret again: it has the issuer's authority beside the old one.", certs.IssuerSwitchTime)
	case certs.EarliestExpiry == "":
		c.Status, c.Reason, c.Message = metav1.ConditionUnknown, string(v.Decision.Reason), "The certificates have not been checked yet."
	case certs.UsesSecretRefs:
		c.Message = validMessage + ". You renew those in spec.tls.secretRefs yourself."
	default:
		c.Message = validMessage + " and is renewed before that."
	}
	return c
}

// describeIssuance returns a reason and a message stating that certificates are being issued, or why they cannot be.
func (v View) describeIssuance() (reason.Reason, string) {
	switch {
	case len(v.Observation.Certificates.SecretsToIssue) == 0:
	case v.Decision.Reason == reason.Paused:
		return reason.Paused, v.describePendingCertificates() + ", and spec.paused is true."
	case v.Observation.RejectedActions[action.Describe(action.IssueCertificates{}).Name].Failed():
		return reason.Forbidden, v.describePendingCertificates() + ", and Kubernetes refuses that. See condition Stalled."
	case v.Decision.Outcome == decision.OutcomeBlocked:
		return v.Decision.Reason, v.describePendingCertificates() + ", but Quorate cannot continue. See condition Stalled."
	}
	return reason.IssuingCertificates, "Certificates are being issued."
}

// describePendingCertificates names the certificates that must be issued or renewed.
func (v View) describePendingCertificates() string {
	certs := v.Observation.Certificates
	if !certs.RenewalDue {
		return fmt.Sprintf("Certificates must be issued (%s)", strings.Join(certs.SecretsToIssue, ", "))
	}
	return fmt.Sprintf("Certificates must be renewed (%s; the first expires %s)", strings.Join(certs.SecretsToIssue, ", "), certs.EarliestExpiry)
}

// describeLostCAs names the lost CAs, and the rotation that replaces them if one is in progress.
func describeLostCAs(certs state.Certificates) string {
	if r := certs.Rotation; r != nil && (r.Stage == state.RotationAnnounced || r.Stage == state.RotationRetiring) {
		return fmt.Sprintf("The old certificate authority of Secret %s was lost. %s This condition is True again when the replacement is complete, or earlier.",
			list.JoinQuoted(certs.LostCAs), describeRotation(*r))
	}
	return unusableCAMessage(certs) + ". See condition Ready."
}

func unusableCAMessage(certs state.Certificates) string {
	return fmt.Sprintf("The certificate authority in Secret %s is missing or unusable", list.JoinQuoted(certs.LostCAs))
}

// describeRotation describes a CA rotation in progress, including the deadline for clients if there is one.
func describeRotation(r state.Rotation) string {
	message := fmt.Sprintf("The certificate authorities are being replaced (rotate-ca=%s).", r.Name)
	switch {
	case r.GracePeriodEnd == "":
		return message
	case r.Stage == state.RotationRetiring:
		return fmt.Sprintf("%s Clients must load the certificate from their Secret again before %s: the new authority has signed it. "+
			"After that time the old authorities are not trusted. To wait less, lower spec.tls.caGracePeriod.", message, r.GracePeriodEnd)
	default:
		return fmt.Sprintf("%s Clients must load ca.crt from their Secret again before %s: it has the new authorities beside the old ones. "+
			"After that time the new ones sign. To wait less, lower spec.tls.caGracePeriod.", message, r.GracePeriodEnd)
	}
}
