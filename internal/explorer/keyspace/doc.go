// Package keyspace presents the keys of an etcd cluster as a tree and edits them. It works with any number of keys and
// avoids delaying the cluster's writers.
//
// Before 3.7, etcd counts all keys in the range of a request, regardless of its limit, and blocks writers meanwhile.
// So this package avoids wide ranges: it streams from etcd 3.7, and requests small ranges from older members
// (walk.go). Each listing is read at one revision.
//
// Keys and values are strings that may contain arbitrary bytes.
//
// The package imports clientv3, bounds, etcd, health and history.
package keyspace
