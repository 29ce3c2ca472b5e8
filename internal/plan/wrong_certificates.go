package plan

import "fmt"

// foreignCertificates says that certificates and their authority do not belong together.
func (w *world) foreignCertificates() *Decision {
	return blocked(ReasonAuthorityLost, fmt.Sprintf("The certificate authority in Secret %[2]q did not sign the certificates in Secret %[1]s. One side was replaced. Quorate cannot tell which, and issues no certificates. If Secret %[2]q is unchanged, delete Secret %[1]s: Quorate issues it again. If the authority was replaced, restore Secret %[2]q from a backup of the namespace: running members trust the old one. Only if there is no such backup, delete Secret %[2]q, then annotate the EtcdCluster with etcd.quorate.dev/rotate-ca=<a value not used before>.", Quoted(w.Certificates.Foreign), w.Certificates.ForeignTo))
}

// usesForeignCertificates reports whether members may not reach each other, or the operator may not reach them.
func (w *world) usesForeignCertificates() bool { return w.Certificates.ForeignInUse && w.trusted() }

// blameCertificates adds to a wait for members where wrong certificates are: in the Secret, in the pods, or only in etcd.
// A repair reaches them in that order, and the last only by a restart.
func (w *world) blameCertificates(d Decision) Decision {
	suspects := keep(w.Members, func(m Member) bool { return m.Pod == PodRunning && (!w.Etcd.Reached || !m.Healthy()) })
	inPod := keep(suspects, func(m Member) bool { return m.Trust == TrustAwaited || m.failsHandshake() })
	inEtcd := keep(suspects, func(m Member) bool { return m.Trust == TrustOnDisk })
	switch {
	case w.usesForeignCertificates():
		d.Outcome, d.Message = OutcomeBlocked, d.Message+" "+w.foreignCertificates().Message
	case w.Certificates.Rotation.inProgress(): // the earlier ones are still trusted
	case len(inPod) > 0:
		d.Message += fmt.Sprintf(" The pods of %s seem to have earlier certificates than their Secret.%s", join(memberNames(inPod)), w.propagationAdvice())
	case len(inEtcd) > 0 && w.dataOutlivesPods():
		d.Outcome = OutcomeBlocked
		d.Message += fmt.Sprintf(" %s started with other certificate authorities than the Secret has now, and etcd loads them only at its start. To load the right ones, %s", join(memberNames(inEtcd)), w.deletePodsAdvice())
	}
	return d
}

// propagationAdvice is for pods with earlier certificates. A kubelet stops updating a Secret that was immutable.
func (w *world) propagationAdvice() string {
	advice := " The kubelet updates them within two minutes."
	if w.dataOutlivesPods() {
		advice += " If it does not, as after an immutable Secret, " + w.deletePodsAdvice()
	}
	return advice
}

// deletePodsAdvice keeps a quorum that may serve. Without one, the first new pod does not become Ready alone.
func (w *world) deletePodsAdvice() string {
	if !w.Etcd.Reached && w.Leaderless() {
		return "delete these pods. Their data stays."
	}
	return "delete these pods one at a time. Their data stays."
}

func (w *world) dataOutlivesPods() bool { return !w.Ephemeral && !w.KeepsDeletedClaims() }
