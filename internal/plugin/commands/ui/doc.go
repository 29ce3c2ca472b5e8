// Package ui implements the commands that use the explorer's code: ui, usage, history and revert. They work on an EtcdCluster or on
// any etcd endpoints, and the first two also on the etcd of the Kubernetes control plane.
package ui
