// Package member is the agent that runs one etcd member in its pod. It inspects the volume, decides whether etcd may
// start on it, runs etcd, and serves the kubelet's probes and the operator's requests.
//
// Each concern has its own package. From the bottom up:
//
//   - memberapi: the protocol between the operator and the agent; memberclient is the operator's client
//   - etcdline: the differences between etcd 3.5, 3.6 and 3.7
//   - volume: the contents and the identity of the volume
//   - boot: the pure function that decides how to start
//   - filter: the checks that every request of a client passes
//   - dbscan: the scans of etcd's database, for hashes, history and usage
//   - server: the embedded etcd, with its certificates, settings, leadership and maintenance
//   - restore: restoring a backup, and recovering a cluster from one survivor
//   - control: the report and the handlers of the operator's requests
//
// This package connects them in start.go, tasks.go, etcd_exited.go and stop.go. Changes to the volume or to etcd run
// as tasks, one at a time, so that requests never interleave.
//
// Only the packages in this tree import go.etcd.io/etcd/server/v3/embed. They import neither the operator's packages
// nor client-go.
package member
