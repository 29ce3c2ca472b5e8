// Package history lists the changes that an etcd database still has, newest first and without values.
//
// etcd offers only a watch for this. A watch loads all records from its start to the current revision at once, with their
// values, and blocks writes meanwhile. So members and opened snapshots serve one more gRPC method, which reads the records
// in bounded steps (decision 0078). Members also name the writers of the revisions that they have served.
package history
