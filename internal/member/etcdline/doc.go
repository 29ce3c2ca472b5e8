// Package etcdline hides the differences between the etcd release lines (3.5, 3.6, 3.7) that a member can embed. The
// same source is built for each line: build tags select the files, and hack/etcd has a go.mod for each line except the
// newest.
package etcdline
