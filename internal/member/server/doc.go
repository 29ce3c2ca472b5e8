// Package server embeds etcd. It covers configuration, certificates, startup and shutdown, the client port,
// leadership, status and maintenance.
package server
