// Package state describes one EtcdCluster as the planner sees it: the Desired state from its spec, the Observation
// of Kubernetes, the agents and etcd, and the facts that follow from them.
//
// Each fact, such as "this member has lost its data", is derived by exactly one function here. The rules in package
// plan and the conditions in package status call it, so they cannot disagree. The package is pure, and decides nothing.
package state
