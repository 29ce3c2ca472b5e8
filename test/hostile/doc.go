// Package hostile simulates a malicious member pod. It impersonates the agent on port 2382 and etcd on port 2379, and
// implements each attack for both protocols.
package hostile
