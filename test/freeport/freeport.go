// Package freeport gives tests ports that stay free until a server listens on them.
package freeport

import (
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
	"testing"
)

// The range avoids ports that are assigned automatically, and could be taken before a test's server starts. The kernel
// assigns ephemeral ports from 32768 upwards, for example to client connections. Kubernetes assigns NodePorts from
// 30000 upwards.
const minPort, maxPort = 20000, 29999

// reservations holds a UDP socket for each returned port until the process exits. The socket acts as a lock across
// processes, so that no other test gets the port before its server starts or while the server restarts.
var reservations sync.Map

// Port reserves and returns an unused TCP port on 127.0.0.1.
func Port(t testing.TB) string {
	t.Helper()
	var lastErr error
	for range 100 {
		port := strconv.Itoa(minPort + rand.IntN(maxPort-minPort+1))
		address := net.JoinHostPort("127.0.0.1", port)
		reservation, err := net.ListenPacket("udp", address)
		if err != nil {
			lastErr = err
			continue
		}
		reservations.Store(port, reservation)
		l, err := net.Listen("tcp", address)
		if err != nil {
			lastErr = err
			continue
		}
		_ = l.Close()
		return port
	}
	t.Fatalf("no port is free on 127.0.0.1 from %d to %d: %v", minPort, maxPort, lastErr)
	return ""
}

// Address returns "127.0.0.1:PORT" with a port reserved by Port.
func Address(t testing.TB) string {
	t.Helper()
	return net.JoinHostPort("127.0.0.1", Port(t))
}
