// Package certificates decides when certificates are issued and renewed, and when CAs are rotated or replaced.
//
// It also keeps clients out until etcd's users match the spec. It restarts no member: a stage of a CA rotation makes the
// members outdated, and package rollout restarts them.
package certificates
