// Package etcdconn connects to etcd members and other pods through the API server's port-forward subresource, so the
// user needs no route to the pod network.
package etcdconn
