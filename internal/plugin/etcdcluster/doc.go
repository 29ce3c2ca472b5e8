// Package etcdcluster interprets the status of an EtcdCluster and derives the names of the cluster's objects.
// It sends no requests.
package etcdcluster
