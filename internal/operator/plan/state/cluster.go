package state

// Cluster combines the desired and the observed state of one EtcdCluster. Its methods derive the facts that need both.
type Cluster struct {
	Desired
	Observation
}
