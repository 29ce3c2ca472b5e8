// Package observe reads Kubernetes, the member agents and etcd, and builds the input of the planner: a
// state.Observation for an EtcdCluster. Packages backups and stores share its reads of stores, Secrets and Jobs.
//
// The package changes nothing. Its only write requests are dry runs, which check admission. It imports plan/state, but
// not the rules in plan.
package observe
