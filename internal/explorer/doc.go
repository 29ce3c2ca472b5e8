// Package explorer serves a web UI that shows and edits the keys of etcd clusters.
//
// The same page and API run in three modes: on the user's machine (`kubectl quorate ui`), in a pod that many users
// share, and next to the etcd of a control plane. Each mode supplies the targets, authentication and authorization.
// The explorer is never part of the operator.
//
// The etcd endpoints come from flags or from Kubernetes, never from a request. Secret data is masked on the server,
// before it leaves the process.
package explorer
