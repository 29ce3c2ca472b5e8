package lifecycle

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// UpdateVolumeMarks keeps on the PVCs what a later EtcdCluster must know. MarkVolumes writes the first values.
func UpdateVolumeMarks(c *state.Cluster) *decision.Decision {
	outdated := list.Filter(c.Members, func(m state.Member) bool {
		isOfCluster := m.PVC != nil && m.PVC.Marked && m.PVC.ClusterID == c.Record.ClusterID && !m.PVC.Deleting
		return isOfCluster && (m.PVC.Version != c.Record.Version || m.PVC.BootstrapState == "")
	})
	if len(outdated) == 0 {
		return nil
	}
	return decision.Act(action.UpdateMarks{PVCs: state.PVCNames(outdated)}, reason.MarkingVolumes,
		fmt.Sprintf("Updating the annotations of the PVCs for etcd %s.", c.Version))
}
