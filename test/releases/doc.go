// Package releases tests the operator with the real list of etcd releases, where other tests use test/fixedreleases.
package releases
