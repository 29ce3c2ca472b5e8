// Package job implements the operations of backup Jobs: save, read, send, delete, check and witness. Each
// operation can be retried after it was killed at any point, because a backup exists only if its manifest does, and
// the manifest is written last and deleted first.
//
// The package builds on backupformat, store, stream and etcdclient. It does not depend on Kubernetes.
package job
