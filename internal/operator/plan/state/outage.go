package state

import "github.com/quorate/quorate/internal/lib/etcd"

// Symptom is one part of an outage. Any symptom can be caused by one slow answer, so the controller measures how long
// each has lasted, and sets Observation.OutageIsNew.
type Symptom struct {
	// Timeline is the recorded cluster ID. The symptoms of a recovered cluster are not those that led to its recovery.
	Timeline etcd.ClusterID
	// Member is unhealthy. It is empty for a failed linearizable read.
	Member etcd.MemberName
	// Silent is true for the additional symptom that the member's agent does not answer.
	Silent bool
}

// Symptoms returns the symptoms of a cluster. A hibernated one has none, so that they are new when it wakes.
func (c *Cluster) Symptoms() (symptoms []Symptom) {
	if c.Hibernated {
		return nil
	}
	if !c.Etcd.QuorumReadOK {
		symptoms = append(symptoms, Symptom{Timeline: c.Record.ClusterID})
	}
	for _, m := range c.Members {
		if !m.IsHealthy() {
			symptoms = append(symptoms, Symptom{Timeline: c.Record.ClusterID, Member: m.Name})
		}
		if m.Agent == nil {
			symptoms = append(symptoms, Symptom{Timeline: c.Record.ClusterID, Member: m.Name, Silent: true})
		}
	}
	return symptoms
}

// EstimateVoters returns the number of voters while the member list cannot be read. It uses the agents' reports and
// the PVCs, then the bootstrap record, and then spec.replicas.
func (c *Cluster) EstimateVoters() int {
	switch known := c.CountKnownVoters(); {
	case known > 0:
		return known
	case c.Record.ClusterID == 0 && c.Record.Bootstrap != nil:
		return len(c.Record.Bootstrap.Members)
	default:
		return c.Replicas
	}
}

// HasHealthyMajority reports whether a majority of the voters is healthy by their own reports. A failed linearizable
// read then does not show that quorum is lost.
func (c *Cluster) HasHealthyMajority() bool {
	healthy := 0
	for i := range c.Members {
		if m := &c.Members[i]; m.IsHealthy() && !m.IsLearner() {
			healthy++
		}
	}
	return etcd.HasQuorum(healthy, c.EstimateVoters())
}
