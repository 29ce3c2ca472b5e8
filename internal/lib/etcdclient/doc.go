// Package etcdclient is the etcd client of the operator and the backup Jobs. It hides clientv3 behind narrow
// interfaces that use the types of internal/lib/etcd, applies the limits of internal/lib/bounds, and caches
// connections per cluster.
package etcdclient
