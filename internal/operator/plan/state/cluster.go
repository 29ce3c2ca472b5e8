package state

// Cluster combines the desired and the observed state of one EtcdCluster. Its methods derive the facts that need both.
type Cluster struct {
	Desired
	Observation
}

// NewCluster returns the input of the rules. It turns AutoRecover off for a cluster that a move has fenced, because a
// survivor that has missed the fence would accept writes beside the other side of the move. It also does for a
// cluster with a finding, whose members are all there but may lack data.
func NewCluster(desired Desired, observation Observation) *Cluster {
	c := &Cluster{Desired: desired, Observation: observation}
	c.AutoRecover = c.AutoRecover && c.RequiredFence() == 0 && c.Finding() == nil
	return c
}
