package status

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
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
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.CertificateAuthorityLost), v.printer.Print(describeLostCAs(certs))
	case len(certs.UnusableCAs) > 0:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.CertificateAuthorityUnusable)
		c.Message = v.printer.Print(message.Message{Cause: certs.DescribeUnusableCAs()}.Note("See condition Ready"))
	case len(certs.ExternalProblems) > 0:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(certs.ExternalProblems[0].Reason), v.printer.Print(certs.ExternalProblemsMessage())
	case len(certs.Problems) > 0 && len(certs.SecretsToIssue) == 0: // A Secret that is about to be reissued is not reported as invalid.
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason.SecretInvalid), strings.Join(certs.Problems, "; ")
	case len(certs.SecretsToIssue) > 0 || len(certs.LostCAs) > 0:
		reason, text := v.describeIssuance()
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, string(reason), text
	case certs.Rotation != nil && certs.Rotation.GracePeriodEnd != "":
		c.Reason, c.Message = string(reason.RotatingCertificateAuthorities), v.printer.Print(message.New(validMessage).Join(describeRotation(*certs.Rotation)))
	case certs.IssuerSwitchTime != "":
		c.Message = v.printer.Print(message.New(validMessage, advice.ReloadClientSecrets.With("time", certs.IssuerSwitchTime)).Note(fmt.Sprintf(
			"From %s members use certificates of the issuer in spec.tls.issuerRef. The clients' Secret has its CA beside the old one", certs.IssuerSwitchTime)))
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
func describeLostCAs(certs state.Certificates) message.Message {
	if r := certs.Rotation; r.InProgress() {
		return message.Newf("The old certificate authority of Secret %s was lost", list.JoinQuoted(certs.LostCAs)).Join(describeRotation(*r)).
			Note("This condition is True again when the replacement is complete, or earlier")
	}
	return message.New(unusableCAMessage(certs)).Note(certs.DescribeUnusableCAs()...).Note("See condition Ready")
}

// lostCAAdvice is the only advice for a lost CA that also works during a pause.
func (v View) lostCAAdvice() advice.Advice {
	return advice.RestoreSecrets.With("secrets", list.Join(v.Observation.Certificates.LostCAs)).If(v.Observation.HasLostCA())
}

func unusableCAMessage(certs state.Certificates) string {
	return fmt.Sprintf("The certificate authority in Secret %s is missing or unusable", list.JoinQuoted(certs.LostCAs))
}

// describeRotation describes a CA rotation in progress, including the deadline for clients if there is one.
func describeRotation(r state.Rotation) message.Message {
	m := message.Newf("The certificate authorities are being replaced (rotate-ca=%s)", r.Name)
	reload := advice.ReloadClientSecrets.With("time", r.GracePeriodEnd)
	switch {
	case r.GracePeriodEnd == "":
		return m
	case r.Stage == state.RotationRetiring:
		return m.Note(fmt.Sprintf("The clients' Secrets have a certificate of the new CA. After %s the old CAs are not trusted", r.GracePeriodEnd)).Advise(reload)
	default:
		return m.Note(fmt.Sprintf("ca.crt in the clients' Secrets has the new CAs beside the old ones. After %s the new ones sign", r.GracePeriodEnd)).Advise(reload)
	}
}
