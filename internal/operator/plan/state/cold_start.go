package state

import "github.com/quorate/quorate/internal/member/memberapi"

// StoreQuestion returns what the store has to answer now, or nil if nothing.
func (c *Cluster) StoreQuestion() *StoreQuestion {
	for _, m := range c.Members {
		if status := m.etcdStatus(); c.HasStore && status != nil && status.ColdStart != nil && status.ColdStart.Revision > 0 {
			return &StoreQuestion{Timeline: status.ClusterID, ID: status.ColdStart.ID}
		}
	}
	return nil
}

// Finding returns the reason why the cluster's data is not known to be the newest, or nil.
func (c *Cluster) Finding() *memberapi.Finding {
	for _, m := range c.Members {
		if finding := m.Provenance().Finding; finding != nil {
			return finding
		}
	}
	return nil
}
