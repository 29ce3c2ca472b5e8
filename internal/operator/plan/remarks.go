package plan

import "fmt"

// remark adds to a wait what a person must know besides, whichever rule has decided.
func (w *world) remark(d Decision) Decision {
	if d.Outcome == OutcomeAct {
		return d
	}
	if d.Reason == ReasonPaused || d.Reason == ReasonWrongPeerURL { // they keep the rules from speaking that would tell it
		d.Message = w.unhealthyVoters() + d.Message
	}
	if w.hibernatesLater() {
		d.Message += " The cluster is not hibernated yet: the PVC of a member was deleted, and its data would end with its pod."
	}
	if keys := differentKeys(w); keys != nil && d.Reason != ReasonKeysDiffer {
		d.Message += " " + keys.Message
	}
	if held := w.OnDeletedClaims(); (d.Rule == "quorumLoss" || d.Reason == ReasonPaused) && held != "" {
		d.Message += fmt.Sprintf(" Do not delete the pods of %s: their PVCs are being deleted, and the data would be lost with the pods.", held)
	}
	if d.Rule == "bootstrap" || d.Rule == "quorumLoss" || d.Rule == "membersNotReady" {
		d = w.blameCertificates(d)
	}
	if d.Reason == ReasonAuthorityLost || d.Reason == ReasonHibernated { // they say that the data is kept
		d.Message += w.waitingRestore()
	}
	d.Message += w.uselessReplace()
	if way := w.displacementAdvice(); way != "" { // only a person ends it
		d.Outcome, d.Message = OutcomeBlocked, d.Message+way
	}
	return d
}

// waitingRestore warns of a restore that begins by itself once it can; empty where there is none.
func (w *world) waitingRestore() string {
	r := w.Request
	if r == nil || r.Survivor || w.Record.Restore.active() || w.restoreDone(r) {
		return ""
	}
	return fmt.Sprintf(" EtcdRestore %q is waiting, and replaces the cluster's data afterwards. To keep the data, delete the EtcdRestore first.", r.Name)
}

// unhealthyVoters says which voters do not serve, and why; empty where all do.
func (w *world) unhealthyVoters() string {
	if w.formed() && !w.Etcd.Reached && w.StoppedFor() == "" { // there is no member list
		if absent := append(keep(w.present(), func(m Member) bool { return !m.Healthy() }), w.vanished()...); len(absent) > 0 {
			return fmt.Sprintf("No quorum answers. %s. ", whys(absent))
		}
	}
	absent := keep(w.voters(), func(s listedMember) bool { return s.at != nil && !s.at.Healthy() && w.livesElsewhere(s) == nil })
	if len(absent) == 0 || !w.hasQuorum() {
		return ""
	}
	return fmt.Sprintf("%d of %d voters are healthy. %s. ", w.HealthyVoters(), len(w.voters()), w.whyOutOfQuorum(absent))
}

// uselessReplace says why the annotation that declares a member lost has no effect; empty where it has one.
func (w *world) uselessReplace() string {
	switch {
	case w.Replace == 0 && w.NoMember == "":
	case w.Record.Restore.active() && !w.WasFormed(): // it is left from the former cluster
	case !w.WasFormed():
		return " The annotation etcd.quorate.dev/replace has no effect: the cluster has not formed yet, so no member can be replaced."
	case w.NoMember != "":
		return fmt.Sprintf(" The annotation etcd.quorate.dev/replace has no effect: %q is no member ID. The IDs are in status.members.", w.NoMember)
	}
	return ""
}
