// Package filter decides which requests of clients reach the embedded etcd. gRPC, JSON, WebSocket, Lock and Election all
// pass the ordered list in checks.go. A refused request is never proposed, and etcd applies the others as it always does.
//
// Two kinds of protection cannot be entries of that list:
//
//   - grpc.go and http.go bound a message before it is decoded, and admission.go what a client can send before it logs in.
//   - stream.go ends an open stream once its user has lost access.
//
// The filter also answers logins, with tokens of its own (login.go). etcd sees only the name of a verified user.
// And it remembers who has written which revision (writers.go).
//
// "Root" is a user with etcd's role root, and every admitted caller while authentication is off.
// See docs/decisions/0076-request-filter.md.
package filter
