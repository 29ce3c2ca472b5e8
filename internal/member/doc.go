// Package member runs one etcd member in its pod: it reads what lies on the
// volume, decides whether etcd may start on it, runs etcd, answers the kubelet's
// probes, and serves the operator.
//
// Each concern has a package of its own. From the bottom up:
//
//   - etcdline: what differs between etcd 3.5, 3.6 and 3.7
//   - volume: what is on the disk, and whose it is
//   - boot: decides how to start; a pure function
//   - server: etcd itself: start, certificates, settings, leadership, maintenance, end
//   - restore: data from a backup, and a cluster from one survivor
//   - control: what the operator is told, and what it can ask for
//
// This package ties them together: start.go, tasks.go, etcd_exited.go, stop.go.
// Whatever changes the volume or etcd runs in one task at a time, so that no two
// requests interleave.
//
// It is the only one that imports go.etcd.io/etcd/server/v3/embed. It knows nothing of
// Kubernetes: no controllers, plan, act, resource or client-go.
package member
