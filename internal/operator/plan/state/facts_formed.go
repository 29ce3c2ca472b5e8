package state

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// WasBootstrappedBy reports whether an agent confirms that this bootstrap formed the recorded cluster.
func (c *Cluster) WasBootstrappedBy(bootstrap *Bootstrap) bool {
	return len(c.MembersReporting(func(_ Member, r memberapi.Report) bool {
		auth := r.Volume.Authorization
		return auth != nil && auth.Token == bootstrap.Token && auth.ClusterID == c.Record.ClusterID
	})) > 0
}

// FormedEvidence is one piece of evidence that a cluster was formed.
type FormedEvidence struct {
	// Source names the volume or the PVC for a message.
	Source    string
	ClusterID etcd.ClusterID
	// Member has the volume or the PVC.
	Member *Member
}

// FormedEvidence returns the volumes and PVCs that belong to a formed cluster. An agent's report of its volume is
// authoritative. A PVC's annotation can be edited, so it counts only if neither the status nor the agent has a cluster
// ID. Until the status has one, a PVC that is being deleted does not count: the planner waits for its deletion.
func (o *Observation) FormedEvidence() []FormedEvidence {
	var evidence []FormedEvidence
	for i, m := range o.Members {
		switch recorded := o.Record.ClusterID != 0; {
		case !recorded && m.PVC != nil && m.PVC.Deleting:
		case recorded && m.HasForeignVolume(): // etcd does not start on this volume, and the other members continue.
		case m.HasFormedVolume():
			evidence = append(evidence, FormedEvidence{"the volume of " + string(m.Name), m.Agent.Volume.Authorization.ClusterID, &o.Members[i]})
		case !recorded && m.PVC != nil && m.PVC.ClusterID != 0:
			evidence = append(evidence, FormedEvidence{"PVC " + m.PVC.Name, m.PVC.ClusterID, &o.Members[i]})
		}
	}
	return evidence
}

// WasFormed reports whether the status, a PVC or a volume shows that the cluster was formed. Any one of them is enough.
func (o *Observation) WasFormed() bool { return o.Record.ClusterID != 0 || len(o.FormedEvidence()) > 0 }
