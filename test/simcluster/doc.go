// Package simcluster simulates what surrounds an EtcdCluster on a bare kube-apiserver. The tests of the controllers
// and the fleet share it.
//
// A [Workload] plays Kubernetes: the controllers for StatefulSets and PodDisruptionBudgets, the volume provisioner and
// the scheduler. A [Member] plays the program in a pod: it serves the agent's protocol on a loopback address of its
// own, and joins an in-memory etcd.
//
// Nothing advances by itself. The tests of the controllers take one step at a time, and the fleet takes one for each
// watch event.
package simcluster
