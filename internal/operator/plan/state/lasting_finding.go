package state

// HasFinding reports whether the cluster has a finding, or had one when its members last answered. Findings are on the volumes,
// and so cannot be seen while the pods are down. Only a quorum without one shows that it has ended.
func (c *Cluster) HasFinding() bool {
	return c.Finding() != nil || c.Record.HadFinding && !c.HasQuorum()
}
