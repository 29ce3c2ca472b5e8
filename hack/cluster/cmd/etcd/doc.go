// Command etcd is the etcd server, or etcdctl when called by that name.
package main
