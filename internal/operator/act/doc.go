// Package act performs the actions that the planner decides on, one at a time. Leader election is not fencing. Before
// it changes a cluster, act therefore writes its intent to the EtcdCluster status with the observed resourceVersion,
// and checks the action's preconditions again on live state.
//
// handlers.go lists the handler of each type of package action. The handlers are grouped into files by concern.
// Package backups performs its own actions, with the writes that this package exports.
//
// The package imports plan/action and plan/state, but neither the rules nor their decisions.
package act
