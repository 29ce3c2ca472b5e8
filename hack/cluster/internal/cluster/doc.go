// Package cluster implements the commands of quorate-cluster: starting, stopping and inspecting a cluster, and
// injecting node faults.
package cluster
