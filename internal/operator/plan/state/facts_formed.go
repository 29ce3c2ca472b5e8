package state

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// WasBootstrappedBy reports whether the cluster is the one of that bootstrap, as a member says.
func (w *Cluster) WasBootstrappedBy(b *Bootstrap) bool {
	return len(w.MembersReporting(func(_ Member, r memberapi.Report) bool {
		a := r.Volume.Authorization
		return a != nil && a.Token == b.Token && a.ClusterID == w.Record.ClusterID
	})) > 0
}

// FormedEvidence is one piece of evidence that a cluster was formed.
type FormedEvidence struct {
	Source    string
	ClusterID etcd.ClusterID
}

// FormedEvidence are the agents and claims that remember a formed cluster. An agent knows what its volume
// holds. A claim's annotation, which anybody may have changed, counts only where neither the record nor
// an agent says more; one that is being deleted is waited for.
func (w *Observation) FormedEvidence() []FormedEvidence {
	var found []FormedEvidence
	for _, m := range w.Members {
		switch recorded := w.Record.ClusterID != 0; {
		case !recorded && m.Claim != nil && m.Claim.Deleting:
		case recorded && m.HasForeignVolume(): // nothing starts on it, and the others go on
		case m.HasFormedVolume():
			found = append(found, FormedEvidence{"the volume of " + string(m.Name), m.Agent.Volume.Authorization.ClusterID})
		case !recorded && m.Claim != nil && m.Claim.Formed != 0:
			found = append(found, FormedEvidence{"PVC " + m.Claim.Name, m.Claim.Formed})
		}
	}
	return found
}

// WasFormed reports whether anything says that the cluster was formed:
// the record, a claim or a volume. Any of them is enough.
func (w *Observation) WasFormed() bool { return w.Record.ClusterID != 0 || len(w.FormedEvidence()) > 0 }
