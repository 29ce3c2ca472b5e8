// Package session holds the state of one plugin invocation, and the steps that commands share: finding a cluster,
// asking for confirmation, creating objects, and waiting for the operator.
package session
