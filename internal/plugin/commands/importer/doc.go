// Package importer implements the import command, which moves a running etcd (the source) into a new EtcdCluster (the target).
//
// The operator copies the data. The command does all that changes the source, with the user's permissions: it fences the source
// (see etcd.Fence), redirects its Services and stops it. Then it lets the target accept writes.
//
// The command can be killed at any point, and can run twice at once. So it records each step in Kubernetes before it takes it (see record
// and claim), and chooses the next one from what it reads there: nextStep for the move, and takeUndoStep for the way back.
package importer
