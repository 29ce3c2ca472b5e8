package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// foreignCertificates says that certificates and their authority do not belong together.
func (w *planner) foreignCertificates() *Decision {
	c := w.Certificates
	leaves := list.JoinQuoted(c.Foreign)
	message := fmt.Sprintf("The certificate authority in Secret %q did not sign the certificates in Secret %s. ", c.ForeignTo, leaves)
	restore := fmt.Sprintf("Secret %[1]q from a backup of the namespace: running members trust the old one. Only if there is no such backup, delete Secret %[1]q, then annotate the EtcdCluster with etcd.quorate.dev/rotate-ca=<a value not used before>.", c.ForeignTo)
	switch {
	case w.servesOnForeignCertificates():
		message += "The members work with these certificates, so the authority seems to have been replaced. Quorate issues no certificates. Do not delete the members' Secret: a member with new certificates could not reach the others. Restore " + restore
	case c.ForeignToMembers && len(c.LostAuthorities) > 0:
		message += fmt.Sprintf("Quorate cannot issue them again, because the authority in Secret %s is lost. %s", list.JoinQuoted(c.LostAuthorities), w.renewalAdvice("delete Secret "+leaves+", "))
	default:
		message += fmt.Sprintf("One side was replaced. Quorate cannot tell which, and issues no certificates. If Secret %q is unchanged, delete Secret %s: Quorate issues it again. If the authority was replaced, restore %s", c.ForeignTo, leaves, restore)
	}
	return blocked(reason.CertificateAuthorityLost, message)
}

// servesOnForeignCertificates reports whether a quorum answers, and each member that answers runs on just what its Secret has.
func (w *planner) servesOnForeignCertificates() bool {
	return w.Certificates.ForeignToMembers && w.HasQuorum() && !slices.ContainsFunc(w.Members, func(m state.Member) bool {
		return m.Agent != nil && (m.Trust != state.TrustLoaded || !m.Healthy())
	})
}

// usesForeignCertificates reports whether members may not reach each other, or the operator may not reach them.
func (w *planner) usesForeignCertificates() bool { return w.Certificates.ForeignInUse && w.trusted() }

// blameCertificates adds to a wait for members where wrong certificates are: in the Secret, in the pods, or only in etcd.
// A repair reaches them in that order, and the last only by a restart.
func (w *planner) blameCertificates(d Decision) Decision {
	suspects := list.Filter(w.Members, func(m state.Member) bool { return m.Pod == state.PodRunning && (!w.Etcd.QuorumReadOK || !m.Healthy()) })
	inPod := list.Filter(suspects, func(m state.Member) bool { return m.Trust == state.TrustAwaited || m.FailsTLSHandshake() })
	inEtcd := list.Filter(suspects, func(m state.Member) bool { return m.Trust == state.TrustOnDisk })
	rotates := w.Certificates.Rotation.InProgress() // members then have earlier certificates for a while, and these are still trusted
	switch {
	case w.usesForeignCertificates():
		d.Outcome, d.Message = OutcomeBlocked, d.Message+" "+w.foreignCertificates().Message
	case rotates && slices.ContainsFunc(w.ExpectedMembers(), func(m state.Member) bool { return m.Pod != state.PodRunning || m.Problem != nil }): // that is the cause
	case len(inPod) > 0:
		d.Message += fmt.Sprintf(" The pods of %s seem to have earlier certificates than their Secret.%s", list.Join(state.MemberNames(inPod)), w.propagationAdvice())
	case len(inEtcd) > 0 && w.dataOutlivesPods():
		d.Message += fmt.Sprintf(" %s started with other certificate authorities than the Secret has now, and etcd loads them only at its start. ", list.Join(state.MemberNames(inEtcd)))
		if rotates {
			d.Message += "If this lasts for a minute, " + w.deletePodsAdvice()
		} else {
			d.Outcome, d.Message = OutcomeBlocked, d.Message+"To load the right ones, "+w.deletePodsAdvice()
		}
	}
	return d
}

// splitTrustAdvice is for a member that has restarted with other authorities than the others have, and does not join.
// Only a rotation makes sure that both kinds trust each other. Empty where there is no such member.
func (w *planner) splitTrustAdvice() string {
	restarted := list.Filter(w.Members, func(m state.Member) bool { return m.Trust == state.TrustLoaded && state.IsLeaderless(m) })
	earlier := list.Filter(w.Members, func(m state.Member) bool { return m.Trust == state.TrustOnDisk })
	if len(restarted) == 0 || len(earlier) == 0 || w.Certificates.Rotation.InProgress() {
		return ""
	}
	return fmt.Sprintf(" %s has other certificate authorities than %s. If it does not join within a minute, they reject each other: see docs/certificates.md#an-authority-was-replaced-by-hand.", list.Join(state.MemberNames(restarted)), list.Join(state.MemberNames(earlier)))
}

// propagationAdvice is for pods with earlier certificates. A kubelet stops updating a Secret that was immutable.
func (w *planner) propagationAdvice() string {
	advice := " The kubelet updates them within two minutes."
	if w.dataOutlivesPods() {
		advice += " If it does not, as after an immutable Secret, " + w.deletePodsAdvice()
	}
	return advice
}

// deletePodsAdvice keeps a quorum that may serve. Without one, the first new pod does not become Ready alone.
func (w *planner) deletePodsAdvice() string {
	if !w.Etcd.QuorumReadOK && w.Leaderless() {
		return "delete these pods. Their data stays."
	}
	return "delete these pods one at a time. Their data stays."
}

func (w *planner) dataOutlivesPods() bool { return !w.Ephemeral && !w.KeepsDeletedClaims() }
