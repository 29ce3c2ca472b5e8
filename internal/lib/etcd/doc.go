// Package etcd defines the basic types of an etcd cluster: members, IDs, versions and quorum arithmetic. It imports
// only the standard library, so that every package can use it, including the pure planner.
package etcd
