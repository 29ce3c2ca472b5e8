// Package fleet runs operator processes against a real kube-apiserver and up to thousands of simulated etcd clusters.
//
// Each simulated member serves the agent's protocol and etcd's gRPC API on its own loopback address, with the
// certificates from its cluster's Secret. The package also plays the kubelet and the controllers for StatefulSets,
// volumes, EndpointSlices and PodDisruptionBudgets. It runs no Jobs and no garbage collector.
//
// An operator is observed only from outside: by its requests, the statuses that it writes, and /proc. So different
// builds can be measured on one fleet in turn. `make fleet` does that, and `make test-fleet` runs the tests.
package fleet
