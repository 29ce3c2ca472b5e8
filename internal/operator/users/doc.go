// Package users makes the authentication, users and roles of one etcd cluster match spec.auth and its EtcdUsers, and keeps
// their Secrets current. The functions that begin with plan, decide or judge are pure. Syncer reads their inputs and makes their changes.
//
// See docs/decisions/0071-users.md.
package users
