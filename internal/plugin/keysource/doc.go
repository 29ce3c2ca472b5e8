// Package keysource opens the keys of an EtcdCluster or of any etcd, as they are now or were at a past moment.
package keysource
