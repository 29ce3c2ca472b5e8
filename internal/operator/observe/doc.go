// Package observe reads Kubernetes, the member agents and etcd, and builds the input of the planners: a
// state.Observation for an EtcdCluster, and the corresponding observations for backups, schedules and drills.
//
// The package changes nothing. Its only write requests are dry runs, which check admission. It imports plan/state, but
// not the rules in plan.
package observe
