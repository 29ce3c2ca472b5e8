// Package ui implements the commands ui and usage. They work on an EtcdCluster, on any etcd endpoints, and on the etcd of the
// Kubernetes control plane.
package ui
