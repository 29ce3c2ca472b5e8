package certificates

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// areCAsInUse reports whether clients may already trust the cluster's CAs. That includes an in-place restore, although
// no cluster has formed on the new volumes yet.
func areCAsInUse(c *state.Cluster) bool {
	return c.WasFormed() || c.Record.Restore.InProgress() || len(c.SupersededPVCsWithData()) > 0
}

// IssueCertificates issues the certificates that are missing or due for renewal. It creates a CA only if its Secret is
// missing and the cluster has never formed on any of its volumes, because a second CA would lock out every client and peer.
func IssueCertificates(c *state.Cluster) *decision.Decision {
	if d := checkCAsUsable(c); d != nil {
		return d
	}

	lostCAs := c.Certificates.LostCAs
	if len(lostCAs) > 0 && areCAsInUse(c) {
		certs := c.Certificates
		switch beingReplaced := certs.Rotation.InProgress() && !certs.OperatorLockedOut && !certs.MemberCertsLost; {
		case beingReplaced, c.Etcd.QuorumReadOK:
		case c.Hibernated && (c.StatefulSetReplicas > 0 || len(c.MembersWithPods()) > 0) && !c.IsHibernationDelayed():
			return nil // Let the hibernation stop the pods first.
		case certs.OperatorLockedOut:
			return reportOperatorLockedOut(c)
		case certs.MemberCertsLost:
			return ReportMissingCertificates(c)
		}
		lostCAs = nil // Issue only the certificates that the remaining CAs can sign.
	}
	return issueSecrets(c, lostCAs)
}

// checkCAsUsable blocks a new cluster whose CA Secret exists but cannot sign. It may hold the only copy of a user's key.
func checkCAsUsable(c *state.Cluster) *decision.Decision {
	unusable := c.Certificates.UnusableCAs
	if len(unusable) == 0 || areCAsInUse(c) {
		return nil
	}

	secrets := list.Map(unusable, func(ca state.UnusableCA) string { return ca.Secret })
	return decision.Blocked(reason.CertificateAuthorityUnusable, strings.Join(c.Certificates.DescribeUnusableCAs(), ". "),
		advice.CorrectCA.With("secrets", list.Join(secrets)), advice.DiscardUnusableCA.With("secret", secrets[0]).Proven()).
		Note("Quorate does not replace an existing CA, so the cluster does not start")
}

// issueSecrets creates newCAs, and writes the other Secrets that are due.
func issueSecrets(c *state.Cluster, newCAs []string) *decision.Decision {
	secrets := slices.Concat(newCAs, c.Certificates.SecretsToIssue, c.Certificates.CAsWithWrongOwner)
	if !areCAsInUse(c) {
		secrets = append(secrets, c.Certificates.MismatchedSecrets...)
	}
	if len(secrets) == 0 {
		return nil
	}
	stillValid := c.IsFormed() && c.Certificates.StillValid && len(secrets) == len(c.Certificates.SecretsToIssue)+len(c.Certificates.CAsWithWrongOwner)
	return decision.Act(action.IssueCertificates{Secrets: secrets, StillValid: stillValid}, reason.IssuingCertificates,
		fmt.Sprintf("Issuing %s.", strings.Join(secrets, ", ")))
}

// ReportRejectedRenewal reports that the API server rejects the renewal of certificates that expire soon.
func ReportRejectedRenewal(c *state.Cluster) *decision.Decision {
	if len(c.Certificates.SecretsToIssue)+len(c.Certificates.CAsWithWrongOwner) == 0 {
		return nil
	}
	return decision.ReportRejection(c, action.IssueCertificates{},
		fmt.Sprintf("The certificates cannot be renewed, and the first expires %s", c.Certificates.EarliestExpiry))
}

// renewalAdvice is for certificates that are lost together with their CA.
func renewalAdvice(c *state.Cluster) []advice.Advice {
	restore := advice.RestoreSecrets.With("secrets", list.Join(c.Certificates.LostCAs))
	if c.HasDataOnDeletedPVCs() { // Hibernation does not stop these pods.
		return []advice.Advice{restore, advice.ReplaceCAsOfDeletedPVCs}
	}
	return []advice.Advice{restore, advice.ReplaceLostCAs}
}

// reportOperatorLockedOut reports that the operator has lost its certificate, and can no longer manage the cluster.
func reportOperatorLockedOut(c *state.Cluster) *decision.Decision {
	return decision.Blocked(reason.CertificateAuthorityLost, fmt.Sprintf(
		"The operator's certificate is lost, and so is the CA in Secret %s that could sign a new one", list.JoinQuoted(c.Certificates.LostCAs)),
		renewalAdvice(c)...).Note(stillServingNote(c, "the operator cannot reach them"))
}

// stillServingNote returns a sentence that running members keep serving with the given limitation, or that no member runs.
func stillServingNote(c *state.Cluster, limitation string) string {
	if !slices.ContainsFunc(c.Members, func(m state.Member) bool { return m.Pod == state.PodRunning }) {
		return "No member runs."
	}
	return fmt.Sprintf("Running members keep serving, but %s.", limitation)
}

// ReportMissingCertificates blocks if a new or restarted pod would have no usable certificates. This keeps the later
// rules from restarting or adding a member, so the current members keep running.
func ReportMissingCertificates(c *state.Cluster) *decision.Decision {
	if usesMismatchedCerts(c) && slices.ContainsFunc(c.Members, state.Member.HasOutdatedCertificates) {
		return reportCAMismatch(c) // If only the CA was replaced, no member has outdated certificates, and all can still start.
	}
	if !c.Certificates.MemberCertsLost || len(c.Certificates.LostCAs) == 0 || !areCAsInUse(c) {
		return nil
	}
	return decision.Blocked(reason.CertificateAuthorityLost, fmt.Sprintf(
		"The members' certificates are lost, and so is the CA in Secret %s that could sign new ones", list.JoinQuoted(c.Certificates.LostCAs)),
		renewalAdvice(c)...).Note(stillServingNote(c, "none could start again. Quorate restarts, adds and replaces no member"))
}

// ReportLostCAs reports a lost or replaced CA, which only the user can fix.
func ReportLostCAs(c *state.Cluster) *decision.Decision {
	lostCAs := c.Certificates.LostCAs
	if !c.WasFormed() {
		return nil
	}
	if len(c.Certificates.MismatchedSecrets) > 0 {
		return reportCAMismatch(c)
	}
	if len(lostCAs) == 0 || c.Certificates.Rotation.InProgress() {
		return nil
	}
	return decision.Blocked(reason.CertificateAuthorityLost, fmt.Sprintf(
		"The certificate authority (CA) in Secret %s is missing or unusable, so the certificates that it signed are not renewed. "+
			"Quorate does not replace it by itself, because members and clients trust the old one", list.JoinQuoted(lostCAs)),
		advice.RestoreSecrets.With("secrets", list.Join(lostCAs)), advice.RotateCAs).Note(c.Certificates.DescribeUnusableCAs()...)
}

// AwaitCertificatePropagation waits until the kubelets have updated the members' Secret in the pods. Only then is it
// known which members must restart.
func AwaitCertificatePropagation(c *state.Cluster) *decision.Decision {
	pending := list.Filter(state.Replicas(c.Voters()), func(m state.Member) bool { return m.Trust == state.TrustPending })
	if len(pending) == 0 {
		return nil
	}
	return decision.Wait(reason.IssuingCertificates, fmt.Sprintf("New certificates were issued, but the pods of %s still have the earlier ones",
		list.Join(state.MemberNames(pending)))).Note(propagationNote).Advise(reloadAdvice(c, pending))
}

// CheckCertificatesForRestart blocks or waits if stopped members would lack the certificates to come back.
func CheckCertificatesForRestart(c *state.Cluster) *decision.Decision {
	switch certs := c.Certificates; {
	case certs.Incomplete:
		return ReportExternalCertificates(c)
	case certs.OperatorLockedOut && len(certs.LostCAs) > 0:
		return reportOperatorLockedOut(c)
	case usesMismatchedCerts(c):
		return reportCAMismatch(c)
	case len(certs.SecretsToIssue) > 0 && !certs.StillValid && !certs.MemberCertsLost:
		return decision.Wait(reason.IssuingCertificates, fmt.Sprintf(
			"Secret %s must be issued first. If this lasts, the EtcdCluster's condition Ready says why.",
			list.JoinQuoted(certs.SecretsToIssue)))
	default:
		return ReportMissingCertificates(c)
	}
}
