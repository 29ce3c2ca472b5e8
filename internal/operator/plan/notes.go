package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/certificates"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/maintenance"
	"github.com/quorate/quorate/internal/operator/plan/membership"
	"github.com/quorate/quorate/internal/operator/plan/recovery"
	"github.com/quorate/quorate/internal/operator/plan/rollout"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// addNotes extends a decision that has no action with warnings that the user needs regardless of which rule decided.
func addNotes(c *state.Cluster, d decision.Decision) decision.Decision {
	if d.Outcome == decision.OutcomeAct {
		return d
	}
	if d.Reason == reason.Paused || d.Reason == reason.WrongPeerURL { // These rules hide the later rules that report unhealthy voters.
		d.Message = decision.UnhealthyVotersNote(c) + d.Message
	}
	if c.IsHibernationDelayed() {
		d.Message += " The cluster is not hibernated yet: the PVC of a member was deleted, and its data would end with its pod."
	}
	if mismatch := membership.ReportHashMismatch(c); mismatch != nil && d.Reason != reason.KeysDiffer {
		d.Message += " " + mismatch.Message
	}
	d = addDeletedPVCNote(c, d)
	if d.Phase == decision.PhaseBootstrap || d.Phase == decision.PhaseNoQuorum || d.Phase == decision.PhaseDegraded {
		d = certificates.AddCertificateNote(c, d)
	}
	if d.Reason == reason.CertificateAuthorityLost || d.Reason == reason.Hibernated { // These messages promise that the data is kept.
		d.Message += pendingRestoreNote(c)
	}
	d = membership.AddRewindNote(c, recovery.AddNetworkNote(c, d))
	d.Message += rollout.ImageVersionNote(c, d) + membership.RelocationNote(c) + localVolumeNote(c, d) + ignoredReplaceNote(c)
	if advice := decision.LastResort(c, membership.DisplacementAdvice(c)); advice != "" { // Only the user can resolve this.
		d.Outcome, d.Message = decision.OutcomeBlocked, d.Message+advice
	}
	d.Message = maintenance.RefusedWritesNote(c, d) + d.Message
	return maintenance.AddNearlyFullNote(c, d)
}

// pendingRestoreNote warns of an EtcdRestore that will start automatically as soon as it can. It returns "" if there
// is none.
func pendingRestoreNote(c *state.Cluster) string {
	request := c.RestoreRequest
	if request == nil || request.FromSurvivor || c.Record.Restore.InProgress() || c.IsRestoreCompleted(request) {
		return ""
	}
	return fmt.Sprintf(" EtcdRestore %q is waiting, and replaces the cluster's data afterwards. To keep the data, delete the EtcdRestore first.", request.Name)
}

// ignoredReplaceNote explains why the annotation etcd.quorate.dev/replace has no effect. It returns "" if there is
// nothing to report.
func ignoredReplaceNote(c *state.Cluster) string {
	switch {
	case c.MemberToReplace == 0 && c.InvalidReplaceValue == "":
	case c.Record.Restore.InProgress() && !c.WasFormed(): // The annotation is left over from before the restore.
	case !c.WasFormed():
		return " The annotation etcd.quorate.dev/replace has no effect: the cluster has not formed yet, so no member can be replaced."
	case c.InvalidReplaceValue != "":
		return fmt.Sprintf(" The annotation etcd.quorate.dev/replace has no effect: %q is no member ID. The IDs are in status.members.", c.InvalidReplaceValue)
	}
	return ""
}
