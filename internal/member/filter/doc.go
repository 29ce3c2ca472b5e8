// Package filter decides which requests of clients reach the embedded etcd. gRPC, JSON, WebSocket, Lock and Election all
// pass the ordered list in checks.go. A refused request is never proposed, and etcd applies the others as it always does.
//
// Three steps cannot be entries of that list:
//
//   - screen (admission.go) finds the caller from the headers, and charges it before the body is read.
//   - forward (filter.go) holds a proposal while the leadership moves (proposal_hold.go), refuses it before all members stop
//     (write_stop.go), checks the caller again after all waits, and repeats what etcd refuses because another user has changed.
//   - stream.go ends an open stream once its user has lost access.
//
// After a change of a user, the filter makes etcd 3.5 commit its database (etcd_defects.go).
//
// The packages below this one keep the state that the checks use:
//
//   - authn finds the user of a request, and answers logins.
//   - membudget bounds the memory of each caller.
//   - timeshare divides the time of etcd's apply loop.
//   - paging and catchup serve the later pages of a list, and the watches that are behind (reads.go).
//   - activity counts the recent load by client and prefix (counting.go, load_report.go).
//   - space measures the live keys of the users with a space limit (space_limit.go).
//   - writers remembers who has written which revision.
//
// "Root" is a user with etcd's role root, and every admitted caller while authentication is off. A "stranger" is a caller that the
// member does not admit. See docs/security.md and docs/decisions/0076-request-filter.md.
package filter
