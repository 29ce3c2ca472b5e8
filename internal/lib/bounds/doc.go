// Package bounds holds what Quorate takes from others, at most. A tenant controls every pod of
// its namespace, with valid certificates: what answers as an agent or as etcd may be hostile, and
// all tenants share one operator. And every pod can connect to the ports of the operator and of members.
//
// It imports the standard library and golang.org/x/time/rate.
package bounds
