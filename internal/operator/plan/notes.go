package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// addNotes extends a decision that has no action with warnings that the user needs regardless of which rule decided.
func (p *planner) addNotes(d Decision) Decision {
	if d.Outcome == OutcomeAct {
		return d
	}
	if d.Reason == reason.Paused || d.Reason == reason.WrongPeerURL { // These rules hide the later rules that report unhealthy voters.
		d.Message = p.unhealthyVotersNote() + d.Message
	}
	if p.isHibernationDelayed() {
		d.Message += " The cluster is not hibernated yet: the PVC of a member was deleted, and its data would end with its pod."
	}
	if mismatch := reportHashMismatch(p); mismatch != nil && d.Reason != reason.KeysDiffer {
		d.Message += " " + mismatch.Message
	}
	d = p.addDeletedPVCNote(d)
	if d.Phase == PhaseBootstrap || d.Phase == PhaseNoQuorum || d.Phase == PhaseDegraded {
		d = p.addCertificateNote(d)
	}
	if d.Reason == reason.CertificateAuthorityLost || d.Reason == reason.Hibernated { // These messages promise that the data is kept.
		d.Message += p.pendingRestoreNote()
	}
	d = p.addRewindNote(p.addNetworkNote(d))
	d.Message += p.imageVersionNote(d) + p.relocationNote() + p.localVolumeNote(d) + p.ignoredReplaceNote()
	if advice := p.lastResort(p.displacementAdvice()); advice != "" { // Only the user can resolve this.
		d.Outcome, d.Message = OutcomeBlocked, d.Message+advice
	}
	d.Message = p.refusedWritesNote(d) + d.Message
	return p.addNearlyFullNote(d)
}

// pendingRestoreNote warns of an EtcdRestore that will start automatically as soon as it can. It returns "" if there
// is none.
func (p *planner) pendingRestoreNote() string {
	request := p.RestoreRequest
	if request == nil || request.FromSurvivor || p.Record.Restore.InProgress() || p.isRestoreCompleted(request) {
		return ""
	}
	return fmt.Sprintf(" EtcdRestore %q is waiting, and replaces the cluster's data afterwards. To keep the data, delete the EtcdRestore first.", request.Name)
}

// unhealthyVotersNote returns a message prefix that explains which voters are unhealthy and why, or "" if all are healthy.
func (p *planner) unhealthyVotersNote() string {
	if p.IsFormed() && !p.Etcd.QuorumReadOK && p.StoppedByRestore() == "" { // There is no member list.
		if unhealthy := append(list.Filter(p.ExpectedMembers(), func(m state.Member) bool { return !m.IsHealthy() }), p.vanishedMembers()...); len(unhealthy) > 0 {
			return fmt.Sprintf("No quorum answers. %s. ", state.NotReadyMessages(unhealthy))
		}
	}
	unhealthy := list.Filter(p.Voters(), func(l state.ListedMember) bool {
		return l.Replica != nil && !l.Replica.IsHealthy() && p.ReplicaAtOtherPeerURL(l) == nil
	})
	if len(unhealthy) == 0 || !p.HasQuorum() {
		return ""
	}
	return fmt.Sprintf("%d of %d voters are healthy. %s. ", p.CountHealthyVoters(), len(p.Voters()), p.ExplainOutOfQuorum(unhealthy))
}

// ignoredReplaceNote explains why the annotation etcd.quorate.dev/replace has no effect. It returns "" if there is
// nothing to report.
func (p *planner) ignoredReplaceNote() string {
	switch {
	case p.MemberToReplace == 0 && p.InvalidReplaceValue == "":
	case p.Record.Restore.InProgress() && !p.WasFormed(): // The annotation is left over from before the restore.
	case !p.WasFormed():
		return " The annotation etcd.quorate.dev/replace has no effect: the cluster has not formed yet, so no member can be replaced."
	case p.InvalidReplaceValue != "":
		return fmt.Sprintf(" The annotation etcd.quorate.dev/replace has no effect: %q is no member ID. The IDs are in status.members.", p.InvalidReplaceValue)
	}
	return ""
}
