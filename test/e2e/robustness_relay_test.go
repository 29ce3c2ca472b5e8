//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"strconv"
	"sync"

	corev1 "k8s.io/api/core/v1"
)

// tlsRelay gives a plaintext gRPC client a stable address of a cluster's client port. It copies bytes, so a member's
// GOAWAY reaches the client. It needs the embedded Kubernetes, whose pods and Services have loopback addresses.
type tlsRelay struct {
	address string
	dialer  tls.Dialer

	mu          sync.Mutex
	resolve     addressResolver
	connections map[net.Conn]bool
}

// addressResolver returns the current HOST:PORT of a member or a Service.
type addressResolver func(context.Context) (string, error)

func (c *cluster) podResolver(name string) addressResolver {
	return func(ctx context.Context) (string, error) {
		pod := &corev1.Pod{}
		err := testEnv.Get(ctx, c.key(name), pod)
		if err == nil && pod.Status.PodIP == "" {
			err = fmt.Errorf("pod %s has no address", name)
		}
		return net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(clientPort)), err
	}
}

func (c *cluster) resolveService(ctx context.Context) (string, error) {
	service := &corev1.Service{}
	err := testEnv.Get(ctx, c.key(c.name+"-client"), service)
	return service.Spec.ClusterIP, err
}

func (c *cluster) resolveServiceAddress(ctx context.Context) (string, error) {
	ip, err := c.resolveService(ctx)
	return net.JoinHostPort(ip, strconv.Itoa(clientPort)), err
}

// startTLSRelay starts a relay that accepts connections until the test ends.
func (c *cluster) startTLSRelay(resolve addressResolver) *tlsRelay {
	c.t.Helper()
	config := c.clientTLS()
	config.NextProtos = []string{"h2"} // any other offer reaches the member's HTTP server
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = listener.Close() })
	r := &tlsRelay{address: listener.Addr().String(), dialer: tls.Dialer{Config: config}, resolve: resolve, connections: map[net.Conn]bool{}}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go r.relayConnection(conn)
		}
	}()
	return r
}

func (r *tlsRelay) relayConnection(client net.Conn) {
	defer client.Close()
	server, err := r.dialServer()
	if err != nil {
		return
	}
	r.mu.Lock()
	r.connections[client] = true
	r.mu.Unlock()
	go func() {
		defer server.Close()
		_, _ = io.Copy(server, client)
	}()
	_, _ = io.Copy(client, server)
	r.mu.Lock()
	delete(r.connections, client)
	r.mu.Unlock()
}

// dialServer waits for a member that is down. Otherwise gRPC would back off, and miss the member's first seconds.
func (r *tlsRelay) dialServer() (server net.Conn, err error) {
	err = pollUntil(shortTimeout, func(ctx context.Context) error {
		r.mu.Lock()
		resolve := r.resolve
		r.mu.Unlock()
		address, err := resolve(ctx)
		if err == nil {
			server, err = r.dialer.DialContext(ctx, "tcp", address)
		}
		return err
	})
	return server, err
}

// setResolver changes the target of new connections.
func (r *tlsRelay) setResolver(resolve addressResolver) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.resolve = resolve
}

func (r *tlsRelay) countConnections() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.connections)
}

// closeConnections disconnects all clients, and returns their number.
func (r *tlsRelay) closeConnections() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	count := len(r.connections)
	for conn := range r.connections {
		_ = conn.Close()
	}
	clear(r.connections)
	return count
}
