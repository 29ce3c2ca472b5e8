// Command demo starts a Kubernetes, installs Quorate and creates an etcd cluster. While a client writes, it destroys a member's volume
// and rolls out a setting. It fails if an acknowledged write is lost.
//
// It uses only make, kubectl and the standard library, so that it reports progress within seconds on empty build caches.
package main
