// Package state describes one EtcdCluster as the planner sees it: the Desired state from its spec, the Observation of
// Kubernetes, the agents and etcd, and the facts that follow from them.
//
// Each fact, such as "this member has lost its data", is derived by exactly one function here. The planner's rules
// and the conditions in package status call it, so they cannot disagree. The package is pure, and decides nothing.
//
// The input types are in desired.go and observation*.go. The planner uses these terms:
//
//   - A Member, or replica, is one ordinal of the StatefulSet. A ListedMember is one entry of etcd's member list.
//   - The agent runs etcd in each pod. It starts etcd only on a volume that the operator has authorized.
//   - A cluster is formed once it has been observed with a quorum. It is never bootstrapped again on the same volumes.
//   - A PVC is marked once it is annotated with the IDs of its cluster and its member.
//   - An epoch is one set of PVCs. Each in-place restore of a backup starts a new epoch, and keeps the old PVCs.
//   - A member is lost only if evidence or the user declares its data gone. An unreachable member is not lost.
//   - A member is outvoted if the hash of its keys differs from that of a majority.
//   - The survivor is the member from which a cluster is rebuilt after a permanent loss of quorum.
package state
