package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// areCAsInUse reports whether clients may already trust the cluster's CAs. That includes an in-place restore, although
// no cluster has formed on the new volumes yet.
func (p *planner) areCAsInUse() bool {
	return p.WasFormed() || p.Record.Restore.InProgress() || len(p.SupersededPVCsWithData()) > 0
}

// issueCertificates issues the certificates that are missing or due for renewal. It creates a CA only if the cluster
// has never formed on any of its volumes, because a second CA would lock out every client and peer.
func issueCertificates(p *planner) *Decision {
	lostCAs := p.Certificates.LostCAs
	if len(lostCAs) > 0 && p.areCAsInUse() {
		certs := p.Certificates
		switch beingReplaced := certs.Rotation.InProgress() && !certs.OperatorLockedOut && !certs.MemberCertsLost; {
		case beingReplaced, p.Etcd.QuorumReadOK:
		case p.Hibernated && p.StatefulSetReplicas > 0 && !p.isHibernationDelayed():
			return nil // Let the hibernation stop the pods first.
		case certs.OperatorLockedOut:
			return reportOperatorLockedOut(p)
		case certs.MemberCertsLost:
			return reportMissingCertificates(p)
		}
		lostCAs = nil // Issue only the certificates that the remaining CAs can sign.
	}
	secrets := slices.Concat(lostCAs, p.Certificates.SecretsToIssue, p.Certificates.CAsWithWrongOwner)
	if !p.areCAsInUse() {
		secrets = append(secrets, p.Certificates.MismatchedSecrets...)
	}
	if len(secrets) == 0 {
		return nil
	}
	stillValid := p.IsFormed() && p.Certificates.StillValid && len(secrets) == len(p.Certificates.SecretsToIssue)+len(p.Certificates.CAsWithWrongOwner)
	return act(action.IssueCertificates{Secrets: secrets, StillValid: stillValid}, reason.IssuingCertificates,
		fmt.Sprintf("Issuing %s.", strings.Join(secrets, ", ")))
}

// reportRejectedRenewal reports that the API server rejects the renewal of certificates that expire soon.
func reportRejectedRenewal(p *planner) *Decision {
	if len(p.Certificates.SecretsToIssue)+len(p.Certificates.CAsWithWrongOwner) == 0 {
		return nil
	}
	return p.reportRejection(action.IssueCertificates{},
		fmt.Sprintf("The certificates cannot be renewed, and the first expires %s", p.Certificates.EarliestExpiry))
}

// renewalAdvice explains how to recover when certificates are lost together with their CA. firstSteps is empty, or
// ends in ", ".
func (p *planner) renewalAdvice(firstSteps string) string {
	if !p.Certificates.Rotation.InProgress() {
		firstSteps += "annotate the EtcdCluster with etcd.quorate.dev/rotate-ca=<a value not used before>, "
	}
	if p.HasDataOnDeletedPVCs() { // Hibernation does not stop these pods.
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
func reportOperatorLockedOut(p *planner) *Decision {
	return blocked(reason.CertificateAuthorityLost, fmt.Sprintf(
		"The operator's certificate is lost, and so is the certificate authority in Secret %s that could sign a new one. %s %s",
		list.JoinQuoted(p.Certificates.LostCAs), p.stillServingNote("the operator cannot reach them"), p.renewalAdvice("")))
}

// stillServingNote returns a sentence that running members keep serving with the given limitation, or that no member runs.
func (p *planner) stillServingNote(limitation string) string {
	if !slices.ContainsFunc(p.Members, func(m state.Member) bool { return m.Pod == state.PodRunning }) {
		return "No member runs."
	}
	return fmt.Sprintf("Running members keep serving, but %s.", limitation)
}

// reportMissingCertificates blocks if a new or restarted pod would have no usable certificates. This keeps the later
// rules from restarting or adding a member, so the current members keep running.
func reportMissingCertificates(p *planner) *Decision {
	if p.usesMismatchedCerts() && slices.ContainsFunc(p.Members, state.Member.HasOutdatedCertificates) {
		return p.reportCAMismatch() // If only the CA was replaced, no member has outdated certificates, and all can still start.
	}
	if !p.Certificates.MemberCertsLost || len(p.Certificates.LostCAs) == 0 || !p.areCAsInUse() {
		return nil
	}
	return blocked(reason.CertificateAuthorityLost, fmt.Sprintf(
		"The members' certificates are lost, and so is the certificate authority in Secret %s that could sign new ones. %s %s",
		list.JoinQuoted(p.Certificates.LostCAs), p.stillServingNote("none could start again: none is restarted, added or replaced"),
		p.renewalAdvice("")))
}

// reportLostCAs reports a lost or replaced CA, which only the user can fix.
func reportLostCAs(p *planner) *Decision {
	lostCAs := p.Certificates.LostCAs
	if !p.WasFormed() {
		return nil
	}
	if len(p.Certificates.MismatchedSecrets) > 0 {
		return p.reportCAMismatch()
	}
	if len(lostCAs) == 0 || p.Certificates.Rotation.InProgress() {
		return nil
	}
	return blocked(reason.CertificateAuthorityLost, lostCAMessage(lostCAs))
}

// awaitCertificatePropagation waits until the kubelets have updated the members' Secret in the pods. Only then is it
// known which members must restart.
func awaitCertificatePropagation(p *planner) *Decision {
	var pending []string
	for _, voter := range p.Voters() {
		if voter.Replica != nil && voter.Replica.Trust == state.TrustPending {
			pending = append(pending, string(voter.Replica.Name))
		}
	}
	if len(pending) == 0 {
		return nil
	}
	return wait(reason.IssuingCertificates, fmt.Sprintf(
		"New certificates were issued, but the pods of %s still have the earlier ones.%s",
		strings.Join(pending, ", "), p.propagationAdvice()))
}

// checkCertificatesForRestart blocks or waits if stopped members would lack the certificates to come back.
func (p *planner) checkCertificatesForRestart() *Decision {
	switch certs := p.Certificates; {
	case certs.Incomplete:
		return reportExternalCertificates(p)
	case certs.OperatorLockedOut && len(certs.LostCAs) > 0:
		return reportOperatorLockedOut(p)
	case p.usesMismatchedCerts():
		return p.reportCAMismatch()
	case len(certs.SecretsToIssue) > 0 && !certs.StillValid && !certs.MemberCertsLost:
		return wait(reason.IssuingCertificates, fmt.Sprintf(
			"Secret %s must be issued first. If this lasts, the EtcdCluster's condition Ready says why.",
			list.JoinQuoted(certs.SecretsToIssue)))
	default:
		return reportMissingCertificates(p)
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
