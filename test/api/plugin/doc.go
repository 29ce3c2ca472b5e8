// Package plugin tests `kubectl quorate` against a real kube-apiserver. Each command runs as a user with exactly the
// permissions that docs/kubectl-quorate.md lists for it.
//
// There are no real nodes and no operator. A fake kubelet forwards ports to a real etcd that uses the cluster's
// certificates. When a command waits for the operator, the test writes the status.
package plugin
