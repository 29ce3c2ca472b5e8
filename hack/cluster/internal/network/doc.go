// Package network assigns the cluster's addresses and creates its network namespaces.
//
// The control plane's namespace has a bridge. Each node's namespace is attached to it by a veth pair and has routes to
// the pods of the other nodes. The host's namespace is not changed, so several clusters can use the same addresses,
// and there is no route out of the host.
package network
