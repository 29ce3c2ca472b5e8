package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// addDeletedPVCNote warns that only their pods keep some volumes in existence, if Quorate cannot move the data. With
// lost certificates the warning comes first, because a restart is what users try next.
func addDeletedPVCNote(c *state.Cluster, d decision.Decision) decision.Decision {
	switch certs := c.Certificates; {
	case !c.HasDataOnDeletedPVCs():
	case d.Reason == reason.CertificateAuthorityLost, certs.OperatorLockedOut, certs.MemberCertsLost, certs.Incomplete:
		d.Message = fmt.Sprintf("These PVCs are being deleted: %s. Do not delete their pods or the EtcdCluster: the data would be lost with the pods. %s",
			c.JoinDeletedPVCs(), d.Message)
	case d.Phase == decision.PhaseNoQuorum, d.Reason == reason.Paused:
		d.Message += fmt.Sprintf(" Do not delete the pods of %s: their PVCs are being deleted, and the data would be lost with the pods.",
			c.JoinNamesOnDeletedPVCs())
	}
	return d
}

// localVolumeNote warns that the only copy of the data is on one node's disk, because no PodDisruptionBudget keeps
// that node from being drained and deleted. It returns "" unless the cluster is steady or the node was drained.
func localVolumeNote(c *state.Cluster, d decision.Decision) string {
	for _, m := range c.Members {
		if m.PVC != nil && m.PVC.LocalNode != "" && m.VolumeLossEvidence == "" && (d.Reason == reason.Steady || m.Problem.Has(state.CauseNodeCordoned)) {
			return fmt.Sprintf(" The volume of %s is local to node %q: deleting that node deletes the data. "+
				"See https://github.com/quorate/quorate/blob/main/docs/volumes.md#one-member-on-a-local-volume.", m.Name, m.PVC.LocalNode)
		}
	}
	return ""
}
