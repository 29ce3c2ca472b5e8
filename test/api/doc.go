// Package api tests the API against a real kube-apiserver: which objects it accepts, with which messages it rejects
// invalid ones, and that the Go types can decode every accepted object.
package api
