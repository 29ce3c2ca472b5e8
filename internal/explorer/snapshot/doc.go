// Package snapshot opens an etcd snapshot for the explorer, and never writes to the file.
//
// It answers the read requests of etcd's API over a connection in memory, so package keyspace reads a snapshot like a
// cluster. No etcd runs: leases do not expire, and etcd's authentication does not apply (decision 0078).
package snapshot
