// Package state stores the state of a local cluster, and defines the paths and names of its resources on the host.
//
// The name of each resource outside the state directory (network namespaces, cgroups, a directory below /run) contains
// an ID that is derived from the state directory's path, so that two clusters on one host never conflict.
package state
