// Package coldstart has the rules that keep a cluster from serving data that is not its newest (decision 0087).
//
// state.Cluster.JudgeData compares the data with the witnesses. The rules here record its result on the volumes, admit
// clients if there is no finding, and otherwise report the choices. Package recovery starts the new timeline for copies.
package coldstart
