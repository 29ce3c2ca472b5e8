package certificates

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// reportCAMismatch reports certificates that their CA did not sign.
func reportCAMismatch(c *state.Cluster) *decision.Decision {
	certs := c.Certificates
	leafSecrets := list.JoinQuoted(certs.MismatchedSecrets)
	message := fmt.Sprintf("The certificate authority in Secret %q did not sign the certificates in Secret %s. ", certs.MismatchedCA, leafSecrets)
	restoreAdvice := fmt.Sprintf(
		"Secret %[1]q from a backup of the namespace: running members trust the old one. Only if there is no such backup, "+
			"remove the label etcd.quorate.dev/ca from Secret %[1]q and delete the Secret, "+
			"then annotate the EtcdCluster with etcd.quorate.dev/rotate-ca=<a value not used before>.",
		certs.MismatchedCA)
	switch {
	case servesWithMismatchedCerts(c):
		message += "The members work with these certificates, so the authority seems to have been replaced. " +
			"Quorate issues no certificates. " +
			"Do not delete the members' Secret: a member with new certificates could not reach the others. Restore " + restoreAdvice
	case certs.MemberSecretMismatched && len(certs.LostCAs) > 0:
		message += fmt.Sprintf("Quorate cannot issue them again, because the authority in Secret %s is lost. %s",
			list.JoinQuoted(certs.LostCAs), renewalAdvice(c, "delete Secret "+leafSecrets+", "))
	default:
		message += fmt.Sprintf(
			"One side was replaced. Quorate cannot tell which, and issues no certificates. "+
				"If Secret %q is unchanged, delete Secret %s: Quorate issues it again. If the authority was replaced, restore %s",
			certs.MismatchedCA, leafSecrets, restoreAdvice)
	}
	return decision.Blocked(reason.CertificateAuthorityLost, message)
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

// AddCertificateNote extends a decision that waits for members with the location of wrong certificates: the Secret,
// the pods, or only the etcd process. A fix propagates in that order, and reaches etcd only through a restart.
func AddCertificateNote(c *state.Cluster, d decision.Decision) decision.Decision {
	suspects := list.Filter(c.Members, func(m state.Member) bool {
		return m.Pod == state.PodRunning && (!c.Etcd.QuorumReadOK || !m.IsHealthy())
	})
	staleInPod := list.Filter(suspects, func(m state.Member) bool { return m.Trust == state.TrustPending || m.FailsTLSHandshake() })
	staleInEtcd := list.Filter(suspects, func(m state.Member) bool { return m.Trust == state.TrustOnDisk })
	// During a rotation, members have older certificates for a while, and those are still trusted.
	rotating := c.Certificates.Rotation.InProgress()
	switch {
	case usesMismatchedCerts(c):
		d.Outcome, d.Message = decision.OutcomeBlocked, d.Message+" "+reportCAMismatch(c).Message
	case rotating && slices.ContainsFunc(c.ExpectedMembers(), func(m state.Member) bool { return m.Pod != state.PodRunning || m.Problem != nil }):
		// The cause is the pod, not its certificates.
	case len(staleInPod) > 0:
		d.Message += fmt.Sprintf(" The pods of %s seem to have earlier certificates than their Secret.%s",
			list.Join(state.MemberNames(staleInPod)), propagationAdvice(c))
	case len(staleInEtcd) > 0 && !c.HasDataOnDeletedPVCs():
		d.Message += fmt.Sprintf(" %s started with other certificate authorities than the Secret has now, and etcd loads them only at its start. ",
			list.Join(state.MemberNames(staleInEtcd)))
		if rotating {
			d.Message += "If this lasts for a minute, " + deletePodsAdvice(c)
		} else {
			d.Outcome, d.Message = decision.OutcomeBlocked, d.Message+"To load the right ones, "+deletePodsAdvice(c)
		}
	}
	return d
}

// SplitTrustAdvice returns advice for a member that restarted with different CAs than its peers and does not join, or
// "" if there is none. Only a rotation guarantees that old and new certificates are both trusted.
func SplitTrustAdvice(c *state.Cluster) string {
	restarted := list.Filter(c.Members, func(m state.Member) bool { return m.Trust == state.TrustLoaded && state.IsLeaderless(m) })
	notRestarted := list.Filter(c.Members, func(m state.Member) bool { return m.Trust == state.TrustOnDisk })
	if len(restarted) == 0 || len(notRestarted) == 0 || c.Certificates.Rotation.InProgress() {
		return ""
	}
	return fmt.Sprintf(
		" %s has other certificate authorities than %s. "+
			"If it does not join within a minute, they reject each other: see "+
			"https://github.com/quorate/quorate/blob/main/docs/certificates.md#an-authority-was-replaced-by-hand.",
		list.Join(state.MemberNames(restarted)), list.Join(state.MemberNames(notRestarted)))
}

// propagationAdvice returns advice for pods that have outdated certificates. A kubelet stops updating a Secret that
// was once immutable.
func propagationAdvice(c *state.Cluster) string {
	advice := " The kubelet updates them within two minutes."
	if !c.HasDataOnDeletedPVCs() {
		advice += " If it does not, as after an immutable Secret, " + deletePodsAdvice(c)
	}
	return advice
}

// deletePodsAdvice advises deleting the pods one at a time, to preserve a quorum that may still serve. Without a
// quorum they must be deleted together, because the first new pod cannot become Ready alone.
func deletePodsAdvice(c *state.Cluster) string {
	if !c.Etcd.QuorumReadOK && c.HasLeaderlessMember() {
		return "delete these pods. Their data stays."
	}
	return "delete these pods one at a time. Their data stays."
}
