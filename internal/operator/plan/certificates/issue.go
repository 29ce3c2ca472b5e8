package certificates

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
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

// IssueCertificates issues the certificates that are missing or due for renewal. It creates a CA only if the cluster
// has never formed on any of its volumes, because a second CA would lock out every client and peer.
func IssueCertificates(c *state.Cluster) *decision.Decision {
	lostCAs := c.Certificates.LostCAs
	if len(lostCAs) > 0 && areCAsInUse(c) {
		certs := c.Certificates
		switch beingReplaced := certs.Rotation.InProgress() && !certs.OperatorLockedOut && !certs.MemberCertsLost; {
		case beingReplaced, c.Etcd.QuorumReadOK:
		case c.Hibernated && c.StatefulSetReplicas > 0 && !c.IsHibernationDelayed():
			return nil // Let the hibernation stop the pods first.
		case certs.OperatorLockedOut:
			return reportOperatorLockedOut(c)
		case certs.MemberCertsLost:
			return ReportMissingCertificates(c)
		}
		lostCAs = nil // Issue only the certificates that the remaining CAs can sign.
	}
	secrets := slices.Concat(lostCAs, c.Certificates.SecretsToIssue, c.Certificates.CAsWithWrongOwner)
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

// renewalAdvice explains how to recover when certificates are lost together with their CA. firstSteps is empty, or
// ends in ", ".
func renewalAdvice(c *state.Cluster, firstSteps string) string {
	if !c.Certificates.Rotation.InProgress() {
		firstSteps += "annotate the EtcdCluster with etcd.quorate.dev/rotate-ca=<a value not used before>, "
	}
	if c.HasDataOnDeletedPVCs() { // Hibernation does not stop these pods.
		return "Restore the Secrets from a backup of the namespace, and Quorate moves the data to new volumes. " +
			"If there is none, first set the reclaim policy of the members' PersistentVolumes to Retain. Only then " + firstSteps +
			"set spec.hibernated to true, scale the StatefulSet to 0, bind the volumes again, and wake the cluster. " +
			"The commands are in https://github.com/quorate/quorate/blob/main/docs/volumes.md#if-the-cas-were-deleted-too."
	}
	return "Restore the Secrets from a backup of the namespace. If there is none: " + firstSteps +
		"set spec.hibernated to true, wait until no pod is left, and set it back to false. " +
		"The members keep their data and get new certificate authorities. Clients must load their Secret again."
}

// reportOperatorLockedOut reports that the operator has lost its certificate, and can no longer manage the cluster.
func reportOperatorLockedOut(c *state.Cluster) *decision.Decision {
	return decision.Blocked(reason.CertificateAuthorityLost, fmt.Sprintf(
		"The operator's certificate is lost, and so is the certificate authority in Secret %s that could sign a new one. %s %s",
		list.JoinQuoted(c.Certificates.LostCAs), stillServingNote(c, "the operator cannot reach them"), renewalAdvice(c, "")))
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
		"The members' certificates are lost, and so is the certificate authority in Secret %s that could sign new ones. %s %s",
		list.JoinQuoted(c.Certificates.LostCAs), stillServingNote(c, "none could start again: none is restarted, added or replaced"),
		renewalAdvice(c, "")))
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
	return decision.Blocked(reason.CertificateAuthorityLost, lostCAMessage(lostCAs))
}

// AwaitCertificatePropagation waits until the kubelets have updated the members' Secret in the pods. Only then is it
// known which members must restart.
func AwaitCertificatePropagation(c *state.Cluster) *decision.Decision {
	var pending []string
	for _, voter := range c.Voters() {
		if voter.Replica != nil && voter.Replica.Trust == state.TrustPending {
			pending = append(pending, string(voter.Replica.Name))
		}
	}
	if len(pending) == 0 {
		return nil
	}
	return decision.Wait(reason.IssuingCertificates, fmt.Sprintf(
		"New certificates were issued, but the pods of %s still have the earlier ones.%s",
		strings.Join(pending, ", "), propagationAdvice(c)))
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

func lostCAMessage(lostCAs []string) string {
	return fmt.Sprintf(
		"The certificate authority in Secret %s is missing or unusable. Quorate does not replace it by itself, "+
			"because members and clients trust the old one. Restore the Secret from a backup of the namespace, or replace all authorities: "+
			"annotate the EtcdCluster with etcd.quorate.dev/rotate-ca=<a value not used before>. "+
			"The members then restart one at a time, and clients must load their Secret again "+
			"(https://github.com/quorate/quorate/blob/main/docs/certificates.md#new-authorities). "+
			"Until you do one of these, certificates that it signed are not renewed.",
		list.JoinQuoted(lostCAs))
}
