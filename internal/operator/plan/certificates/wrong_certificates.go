package certificates

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// reportCAMismatch reports certificates that their CA did not sign.
func reportCAMismatch(c *state.Cluster) *decision.Decision {
	certs := c.Certificates
	d := decision.Blocked(reason.CertificateAuthorityLost, fmt.Sprintf("The certificate authority (CA) in Secret %q did not sign the certificates in Secret %s",
		certs.MismatchedCA, list.JoinQuoted(certs.MismatchedSecrets)))
	reissue := advice.ReissueSecrets.With("secrets", list.Join(certs.MismatchedSecrets))
	restore, discard := advice.RestoreSecrets.With("secrets", certs.MismatchedCA), advice.DiscardReplacedCA.With("secret", certs.MismatchedCA).Proven()
	switch {
	case servesWithMismatchedCerts(c):
		return d.Note("The members work with these certificates, so the CA seems to have been replaced. "+
			"Quorate issues no certificates, because a member with new ones could not reach the others").Advise(restore, discard)
	case certs.MemberSecretMismatched && len(certs.LostCAs) > 0:
		return d.Note(fmt.Sprintf("Quorate cannot issue them again, because the CA in Secret %s is lost", list.JoinQuoted(certs.LostCAs))).
			Advise(renewalAdvice(c)[0], reissue)
	default:
		return d.Note("One of the two was replaced. Quorate cannot tell which, and issues no certificates").Advise(reissue, restore, discard)
	}
}

// servesWithMismatchedCerts reports whether the members work although the CA did not sign their Secret: there is a
// quorum, and every reachable member is healthy and has loaded the current contents of that Secret.
func servesWithMismatchedCerts(c *state.Cluster) bool {
	return c.Certificates.MemberSecretMismatched && c.HasQuorum() && !slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return m.Agent != nil && (m.Trust != state.TrustLoaded || !m.IsHealthy())
	})
}

// usesMismatchedCerts reports whether a CA mismatch may prevent connections between the members, or from the operator
// to them.
func usesMismatchedCerts(c *state.Cluster) bool {
	return c.Certificates.MismatchInUse && areCAsInUse(c)
}

// WrongCertificatesNote tells a decision that waits for members where wrong certificates are: in the Secret,
// the pods, or only the etcd process. A fix propagates in that order, and reaches etcd only through a restart.
func WrongCertificatesNote(c *state.Cluster, d decision.Decision) (n decision.Note) {
	if d.Phase != decision.PhaseBootstrap && d.Phase != decision.PhaseNoQuorum && d.Phase != decision.PhaseDegraded {
		return n
	}
	suspects := list.Filter(c.Members, func(m state.Member) bool {
		return m.Pod == state.PodRunning && (!c.Etcd.QuorumReadOK || !m.IsHealthy())
	})
	onOtherClock := list.Filter(suspects, func(m state.Member) bool { return hasOtherClock(c, m) })
	staleInPod := list.Filter(suspects, func(m state.Member) bool { return m.Trust == state.TrustPending || m.FailsTLSHandshake() })
	staleInEtcd := list.Filter(suspects, func(m state.Member) bool { return m.Trust == state.TrustOnDisk })
	// During a rotation, members have older certificates for a while, and those are still trusted.
	rotating := c.Certificates.Rotation.InProgress()
	switch {
	case usesMismatchedCerts(c):
		n.Message, n.Blocks = reportCAMismatch(c).Message.AsNote(), true
	case rotating && slices.ContainsFunc(c.ExpectedMembers(), func(m state.Member) bool { return m.Pod != state.PodRunning || m.Problem != nil }):
		// The cause is the pod, not its certificates.
	case len(onOtherClock) > 0:
		n.Message = n.Note(fmt.Sprintf("The certificates are valid by the operator's clock, but not yet or no longer on the nodes of %s, so the clocks differ",
			list.Join(state.MemberNames(onOtherClock)))).Advise(advice.SynchronizeClocks)
		n.IsBestAdvice = true
	case len(staleInPod) > 0:
		n.Message = n.Note(fmt.Sprintf("The pods of %s seem to have earlier certificates than their Secret", list.Join(state.MemberNames(staleInPod))),
			propagationNote).Advise(reloadAdvice(c, staleInPod))
	case len(staleInEtcd) > 0 && !c.HasDataOnDeletedPVCs():
		n.Message, n.Blocks = n.Note(fmt.Sprintf("%s started with other CAs than the Secret has now, and etcd loads them only at its start",
			list.Join(state.MemberNames(staleInEtcd)))).Advise(reloadAdvice(c, staleInEtcd)), !rotating
		n.IsBestAdvice = !rotating
	}
	return n
}

// hasOtherClock reports whether a member rejects the dates of a certificate that is valid by the operator's clock.
func hasOtherClock(c *state.Cluster, m state.Member) bool {
	certs := c.Certificates
	isValidForOperator := !certs.OperatorLockedOut && (len(certs.SecretsToIssue) == 0 || certs.StillValid)
	return isValidForOperator && m.Agent == nil && m.AgentFailure.Cause == state.CauseCertificateTime
}

// SplitTrustNote is for a member that restarted with different CAs than its peers and does not join. It is empty if there is
// none. Only a rotation guarantees that old and new certificates are both trusted.
func SplitTrustNote(c *state.Cluster) (note message.Message) {
	restarted := list.Filter(c.Members, func(m state.Member) bool { return m.Trust == state.TrustLoaded && state.IsLeaderless(m) })
	notRestarted := list.Filter(c.Members, func(m state.Member) bool { return m.Trust == state.TrustOnDisk })
	if len(restarted) == 0 || len(notRestarted) == 0 || c.Certificates.Rotation.InProgress() {
		return note
	}
	return note.Note(fmt.Sprintf("%s has other CAs than %s, so they may reject each other",
		list.Join(state.MemberNames(restarted)), list.Join(state.MemberNames(notRestarted)))).Advise(advice.RepairSplitTrust)
}

const propagationNote = "The kubelet updates them within two minutes, unless the Secret was once immutable"

// reloadAdvice advises deleting one pod at a time, to preserve a quorum that may still serve. Without a
// quorum they must be deleted together, because the first new pod cannot become Ready alone.
func reloadAdvice(c *state.Cluster, members []state.Member) advice.Advice {
	if c.Etcd.QuorumReadOK || !c.HasLeaderlessMember() {
		members = members[:1]
	}
	return advice.ReloadCertificates.With("pods", list.Join(state.MemberNames(members))).If(!c.HasDataOnDeletedPVCs())
}
