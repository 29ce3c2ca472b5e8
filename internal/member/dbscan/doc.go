// Package dbscan reads the database of a running etcd without stalling its clients. It hashes the keys, searches the history,
// measures the usage, and loads a cold database into the page cache. It never changes a record.
//
// Reads of records go through Scanner.WithBackend (read_records.go), which reports their panics. A long scan reads small chunks, and pauses between them.
package dbscan
