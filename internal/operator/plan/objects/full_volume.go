package objects

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ReportNearlyFullVolumes asks for more space. The members reject and accept writes without the operator.
func ReportNearlyFullVolumes(c *state.Cluster) *decision.Decision {
	names := c.NamesOnNearlyFullVolumes()
	if len(names) == 0 {
		return nil
	}
	return decision.Blocked(reason.VolumeNearlyFull, fmt.Sprintf("etcd rejects large writes: the volume of %s is nearly full. "+
		"Raise spec.storage.size. If the volume is a directory on the node's disk, as on kind and minikube, free space on that disk instead. "+
		"Writes are accepted again as soon as there is space.", list.Join(names)))
}
