// Package etcdctl implements the etcdctl command, which runs a built-in etcdctl behind an in-process proxy.
package etcdctl
