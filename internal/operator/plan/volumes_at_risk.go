package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// deletedPVCNote warns that only their pods keep some volumes in existence, if Quorate cannot move the data. A restart is what users try next.
func deletedPVCNote(c *state.Cluster, d decision.Decision) (n decision.Note) {
	certs := c.Certificates
	lacksCertificates := d.Reason == reason.CertificateAuthorityLost || certs.OperatorLockedOut || certs.MemberCertsLost || certs.Incomplete
	if c.HasDataOnDeletedPVCs() && (lacksCertificates || d.Phase == decision.PhaseNoQuorum || d.Reason == reason.Paused) {
		n.Message = n.Warn(fmt.Sprintf("These PVCs are being deleted: %s. Their data is lost if the pods of %s or the EtcdCluster are deleted",
			c.JoinDeletedPVCs(), c.JoinNamesOnDeletedPVCs()))
	}
	return n
}

// localVolumeNote warns that the only copy of the data is on one node's disk, because no PodDisruptionBudget keeps
// that node from being drained and deleted. It is empty unless the cluster is steady or the node was drained.
func localVolumeNote(c *state.Cluster, d decision.Decision) (n decision.Note) {
	for _, m := range c.Members {
		if m.PVC != nil && m.PVC.LocalNode != "" && m.VolumeLossEvidence == "" && (d.Reason == reason.Steady || m.Problem.Has(state.CauseNodeCordoned)) {
			n.Message = n.Note(fmt.Sprintf("The volume of %s is local to node %q: deleting that node deletes the data", m.Name, m.PVC.LocalNode)).
				Advise(advice.ProtectLocalVolume)
		}
	}
	return n
}
