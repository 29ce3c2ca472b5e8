// Package importer implements the import command, which moves a running etcd (the source) into a new EtcdCluster (the target).
//
// The operator copies the data. The command does all that changes the source, with the user's permissions: it fences the source
// (see etcd.Fence), redirects its Services and stops it. Then it lets the target accept writes.
//
// The command is one loop, in run.go, that observes, decides and acts:
//
//   - moveplan decides, purely. Start there.
//   - source reads and changes each kind of old etcd, and redirect its Services. The type target does that for the new cluster.
//   - The type actor carries out a step, and narrator has the previews, questions and endings.
package importer
