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

// trusted reports whether clients may trust the cluster's authorities. During a restore in place they still do,
// although nothing is formed on the new volumes.
func (w *planner) trusted() bool {
	return w.WasFormed() || w.Record.Restore.InProgress() || len(w.SupersededPVCsWithData()) > 0
}

// issueCertificates issues what is missing or due. An authority is created only
// while no volume of the cluster was ever formed: a second authority would
// lock every client and peer out.
func issueCertificates(w *planner) *Decision {
	lost := w.Certificates.LostAuthorities
	if len(lost) > 0 && w.trusted() {
		c := w.Certificates
		switch replaced := c.Rotation.InProgress() && !c.OperatorLockedOut && !c.Unsigned; {
		case replaced, w.Etcd.QuorumReadOK:
		case w.Hibernated && w.Pods > 0:
			return nil // what else is to be done comes first
		case c.OperatorLockedOut:
			return operatorCertificateLost(w)
		case c.Unsigned:
			return reportMissingCertificates(w)
		}
		lost = nil // what the others can sign is signed
	}
	secrets := slices.Concat(lost, w.Certificates.SecretsToIssue, w.Certificates.Misowned)
	if !w.trusted() {
		secrets = append(secrets, w.Certificates.Foreign...)
	}
	if len(secrets) == 0 {
		return nil
	}
	early := w.IsFormed() && w.Certificates.Early && len(secrets) == len(w.Certificates.SecretsToIssue)+len(w.Certificates.Misowned)
	return act(action.IssueCertificates{Secrets: secrets, Early: early}, reason.IssuingCertificates, fmt.Sprintf("Issuing %s.", strings.Join(secrets, ", ")))
}

// reportRejectedRenewal says why certificates that end soon are not renewed.
func reportRejectedRenewal(w *planner) *Decision {
	if len(w.Certificates.SecretsToIssue)+len(w.Certificates.Misowned) == 0 {
		return nil
	}
	return w.refusal(action.IssueCertificates{}, fmt.Sprintf("The certificates cannot be renewed, and the first expires %s", w.Certificates.Expiry))
}

// renewalAdvice is the way out where certificates are lost together with the authority that could sign others.
func (w *planner) renewalAdvice(first string) string {
	if !w.Certificates.Rotation.InProgress() {
		first += "annotate the EtcdCluster with etcd.quorate.dev/rotate-ca=<a value not used before>, "
	}
	return "Restore the Secrets from a backup of the namespace. If there is none: " + first + "set spec.hibernated to true, wait until no pod is left, and set it back to false. The members keep their data and get new certificate authorities. Clients must load their Secret again."
}

// operatorCertificateLost says that the operator cannot look after a cluster any more.
func operatorCertificateLost(w *planner) *Decision {
	advice := w.renewalAdvice("")
	if !w.IsFormed() && !w.TLSDisabled { // a new object on old volumes, which no agent can be asked about
		advice = fmt.Sprintf("If these volumes are of a cluster with spec.tls.disabled, it never had authorities for TLS, and nothing is lost. %s with spec.tls.disabled: true. If the cluster had TLS: %s", applyAgain, advice)
	}
	return blocked(reason.CertificateAuthorityLost, fmt.Sprintf("The operator's certificate is lost, and so is the certificate authority in Secret %s that could sign a new one. %s %s", list.JoinQuoted(w.Certificates.LostAuthorities), w.keepServing("the operator cannot reach them"), advice))
}

// keepServing says that running members serve, and what they lack; or that there are none.
func (w *planner) keepServing(but string) string {
	if !slices.ContainsFunc(w.Members, func(m state.Member) bool { return m.Pod == state.PodRunning }) {
		return "No member runs."
	}
	return fmt.Sprintf("Running members keep serving, but %s.", but)
}

// reportMissingCertificates keeps members running that could not start again, and says so: nothing below is done that
// restarts one, or needs another one.
func reportMissingCertificates(w *planner) *Decision {
	if w.usesForeignCertificates() && slices.ContainsFunc(w.Members, state.Member.HasOutdatedCertificates) {
		return w.foreignCertificates() // where only the authority was replaced, members still start
	}
	if !w.Certificates.Unsigned || len(w.Certificates.LostAuthorities) == 0 || !w.trusted() {
		return nil
	}
	return blocked(reason.CertificateAuthorityLost, fmt.Sprintf("The members' certificates are lost, and so is the certificate authority in Secret %s that could sign new ones. %s %s", list.JoinQuoted(w.Certificates.LostAuthorities), w.keepServing("none could start again: none is restarted, added or replaced"), w.renewalAdvice("")))
}

// reportLostCAs says that an authority is lost, which only a person can fix.
func reportLostCAs(w *planner) *Decision {
	lost := w.Certificates.LostAuthorities
	if !w.WasFormed() {
		return nil
	}
	if len(w.Certificates.Foreign) > 0 {
		return w.foreignCertificates()
	}
	if len(lost) == 0 || w.Certificates.Rotation.InProgress() {
		return nil
	}
	return blocked(reason.CertificateAuthorityLost, fmt.Sprintf("The certificate authority in Secret %s is missing or unusable. Quorate does not replace it by itself, because members and clients trust the old one. Restore the Secret from a backup of the namespace, or replace all authorities: annotate the EtcdCluster with etcd.quorate.dev/rotate-ca=<a value not used before>. The members then restart one at a time, and clients must load their Secret again (docs/certificates.md#new-authorities). Until you do one of these, certificates that it signed are not renewed.", list.JoinQuoted(lost)))
}

// awaitCertificatePropagation waits for nodes to bring members what their Secret holds by now: only
// then is it known who has to restart for it.
func awaitCertificatePropagation(w *planner) *Decision {
	var without []string
	for _, s := range w.Voters() {
		if s.Replica != nil && s.Replica.Trust == state.TrustAwaited {
			without = append(without, string(s.Replica.Name))
		}
	}
	if len(without) == 0 {
		return nil
	}
	return wait(reason.IssuingCertificates, fmt.Sprintf("New certificates were issued, but the pods of %s still have the earlier ones.%s", strings.Join(without, ", "), w.propagationAdvice()))
}

// withoutCertificates says why members that are stopped would not come back; nil if they would.
func (w *planner) withoutCertificates() *Decision {
	switch c := w.Certificates; {
	case c.Incomplete:
		return reportExternalCertificates(w)
	case c.OperatorLockedOut && len(c.LostAuthorities) > 0:
		return operatorCertificateLost(w)
	case w.usesForeignCertificates():
		return w.foreignCertificates()
	case len(c.SecretsToIssue) > 0 && !c.Early && !c.Unsigned:
		return wait(reason.IssuingCertificates, fmt.Sprintf("Secret %s must be issued first. If this lasts, the EtcdCluster's condition Ready says why.", list.JoinQuoted(c.SecretsToIssue)))
	default:
		return reportMissingCertificates(w)
	}
}
