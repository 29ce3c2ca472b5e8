package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// reportNearlyFullVolumes asks for more space. The members reject and accept writes without the operator.
func reportNearlyFullVolumes(p *planner) *Decision {
	names := p.NamesOnNearlyFullVolumes()
	if len(names) == 0 {
		return nil
	}
	return blocked(reason.VolumeNearlyFull, fmt.Sprintf("etcd rejects large writes: the volume of %s is nearly full. "+
		"Raise spec.storage.size. If the volume is a directory on the node's disk, as on kind and minikube, free space on that disk instead. "+
		"Writes are accepted again as soon as there is space.", list.Join(names)))
}
