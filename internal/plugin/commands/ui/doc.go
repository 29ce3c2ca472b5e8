// Package ui implements the ui command, which serves the explorer for an EtcdCluster, for any etcd endpoints, or for
// the etcd of the Kubernetes control plane.
package ui
