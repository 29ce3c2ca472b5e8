// Package rollout decides how a changed spec, member image or etcd version reaches the pods.
//
// A change is validated first, and then written to the StatefulSet's template. Labels and resources are updated in place.
// For all else, the voters restart one at a time, the leader last; see [RestartOutdatedMembers]. A change of etcd's minor
// version has further steps, in upgrade.go.
package rollout
