// Package forward proxies connections from a port of the host to the API server in the control plane's network namespace.
//
// The parent process opens the listener in the host's namespace, and the forwarder inherits it. The forwarder runs in
// the control plane's namespace, so its outgoing connections start there.
package forward
