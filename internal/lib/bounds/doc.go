// Package bounds limits the size, rate and duration of untrusted input.
//
// A tenant controls every pod in its namespace and has valid certificates, so a response from an agent or from etcd
// may be hostile, and all tenants share one operator. In addition, any pod can connect to the ports of the operator
// and of the members.
//
// The package imports only the standard library and golang.org/x/time/rate.
package bounds
