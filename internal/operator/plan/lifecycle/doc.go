// Package lifecycle decides how a cluster as a whole begins, stops and gets other data: the bootstrap, hibernation, the
// in-place restore of a backup, and the move from a running etcd.
//
// These share one package because each ends in, or interrupts, a bootstrap. A cluster forms only once on a set of volumes.
package lifecycle
