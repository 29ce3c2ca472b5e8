package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// remark adds to a wait what a person must know besides, whichever rule has decided.
func (w *planner) remark(d Decision) Decision {
	if d.Outcome == OutcomeAct {
		return d
	}
	if d.Reason == reason.Paused || d.Reason == reason.WrongPeerURL { // they keep the rules from speaking that would tell it
		d.Message = w.unhealthyVoters() + d.Message
	}
	if w.hibernatesLater() {
		d.Message += " The cluster is not hibernated yet: the PVC of a member was deleted, and its data would end with its pod."
	}
	if keys := reportHashMismatch(w); keys != nil && d.Reason != reason.KeysDiffer {
		d.Message += " " + keys.Message
	}
	if held := w.OnDeletedClaims(); (d.Phase == PhaseNoQuorum || d.Reason == reason.Paused) && held != "" {
		d.Message += fmt.Sprintf(" Do not delete the pods of %s: their PVCs are being deleted, and the data would be lost with the pods.", held)
	}
	if d.Phase == PhaseBootstrap || d.Phase == PhaseNoQuorum || d.Phase == PhaseDegraded {
		d = w.blameCertificates(d)
	}
	if d.Reason == reason.CertificateAuthorityLost || d.Reason == reason.Hibernated { // they say that the data is kept
		d.Message += w.waitingRestore()
	}
	d.Message += w.uselessReplace()
	if way := w.displacementAdvice(); way != "" { // only a person ends it
		d.Outcome, d.Message = OutcomeBlocked, d.Message+way
	}
	return d
}

// waitingRestore warns of a restore that begins by itself once it can; empty where there is none.
func (w *planner) waitingRestore() string {
	r := w.RestoreRequest
	if r == nil || r.Survivor || w.Record.Restore.InProgress() || w.restoreDone(r) {
		return ""
	}
	return fmt.Sprintf(" EtcdRestore %q is waiting, and replaces the cluster's data afterwards. To keep the data, delete the EtcdRestore first.", r.Name)
}

// unhealthyVoters says which voters do not serve, and why; empty where all do.
func (w *planner) unhealthyVoters() string {
	if w.IsFormed() && !w.Etcd.QuorumReadOK && w.StoppedFor() == "" { // there is no member list
		if absent := append(list.Filter(w.ExpectedMembers(), func(m state.Member) bool { return !m.Healthy() }), w.vanished()...); len(absent) > 0 {
			return fmt.Sprintf("No quorum answers. %s. ", state.NotReadyMessages(absent))
		}
	}
	absent := list.Filter(w.Voters(), func(s state.ListedMember) bool {
		return s.Replica != nil && !s.Replica.Healthy() && w.ReplicaAtOtherPeerURL(s) == nil
	})
	if len(absent) == 0 || !w.HasQuorum() {
		return ""
	}
	return fmt.Sprintf("%d of %d voters are healthy. %s. ", w.HealthyVoters(), len(w.Voters()), w.ExplainOutOfQuorum(absent))
}

// uselessReplace says why the annotation that declares a member lost has no effect; empty where it has one.
func (w *planner) uselessReplace() string {
	switch {
	case w.Replace == 0 && w.NoMember == "":
	case w.Record.Restore.InProgress() && !w.WasFormed(): // it is left from the former cluster
	case !w.WasFormed():
		return " The annotation etcd.quorate.dev/replace has no effect: the cluster has not formed yet, so no member can be replaced."
	case w.NoMember != "":
		return fmt.Sprintf(" The annotation etcd.quorate.dev/replace has no effect: %q is no member ID. The IDs are in status.members.", w.NoMember)
	}
	return ""
}
