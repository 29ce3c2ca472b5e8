// Package importer implements the import command, which creates an EtcdCluster (the target) from the data of an etcd
// that runs as another StatefulSet, or that pods reach by the endpoints in a Secret (the source).
//
// An import checks the target's name and quotas, takes a test snapshot, fences the source, takes the final snapshot, and
// creates the target from it. A fence is an etcd alarm that makes the source reject writes; see keyspace.Fence.
package importer
