// Command bench measures Quorate on a real Kubernetes cluster. It prints one line per result, with the name, the
// value, the unit and the goal, if any.
//
// The baseline is a bare StatefulSet of plain etcd with the same TLS setup and volumes. It alternates with Quorate in
// the same run. Gaps between writes are reported next to those of the same writer and cluster in steady state, so that
// background load affects both. Backups and restores are compared with etcdctl and etcdutl (test/bench/peer), using
// the same member and the same kind of volume.
package main
