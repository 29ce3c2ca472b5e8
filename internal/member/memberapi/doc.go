// Package memberapi defines the protocol between the operator and the agent in each member pod: JSON over HTTPS on
// port 2382, mutually authenticated by the cluster's control CA. It contains the types and the paths. The client is in
// internal/member/memberclient and the server in internal/member/control. It imports only internal/lib/etcd,
// internal/lib/timeline and the standard library.
//
// The agent reports the contents of its volume, and the operator authorizes their use. The agent never starts etcd on
// an empty volume without an authorization, and the operator never guesses the contents of a volume.
package memberapi
