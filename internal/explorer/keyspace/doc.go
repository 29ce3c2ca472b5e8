// Package keyspace shows and edits the keys of an etcd cluster as a tree, whatever their number,
// and leaves those who write alone.
//
// Before 3.7, etcd counts the whole range of a question, however few keys are asked for, and writers
// wait meanwhile. So nothing here asks for a wide range: 3.7 streams, and older members are asked for
// small ranges (walk.go). Whatever is shown is of one revision.
//
// Keys and values are any bytes, in strings.
//
// It imports clientv3 and bounds.
package keyspace
