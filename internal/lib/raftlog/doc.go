// Package raftlog reads the entries of etcd's write-ahead log (WAL) for display. It only reads and takes no lock, so
// etcd may be running. It uses none of etcd's Go types: they differ between releases, but the encoding does not.
//
// The log holds login tokens and password hashes. This package returns only fields that it names, and never the bytes
// of a request, so credentials cannot appear in a result. Values of keys are returned as stored: the caller masks them.
package raftlog
