// Package fleet runs operator processes against a real kube-apiserver and up to thousands of simulated etcd clusters.
//
// Package simcluster simulates the members and their StatefulSets. The fleet adds etcd's gRPC API, the load of clients,
// faults, the pods' statuses and EndpointSlices. It runs no Jobs and no garbage collector.
//
// An operator is observed only from outside: by its requests, the statuses that it writes, and /proc. So different
// builds can be measured on one fleet in turn. `make fleet` does that, and `make test-fleet` runs the tests.
package fleet
