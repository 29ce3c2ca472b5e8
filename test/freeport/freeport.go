// Package freeport gives tests ports that stay free until a server listens on them.
package freeport

import (
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
	"testing"
)

// The kernel gives ports from 32768 upwards to whoever names none, each client's connection among them: what a test
// found free there may be taken by the time its server starts. Ports below belong only to those who name them. From
// 30000 upwards Kubernetes does.
const first, last = 20000, 29999

// claims has a UDP socket for each port that this process has given out, until it ends. So no test of any
// process gets a port on which a server is yet to start, or to start again.
var claims sync.Map

// Port returns a port of 127.0.0.1 on which nobody listens.
func Port(t testing.TB) string {
	t.Helper()
	var taken error
	for range 100 {
		port := strconv.Itoa(first + rand.IntN(last-first+1))
		address := net.JoinHostPort("127.0.0.1", port)
		claim, err := net.ListenPacket("udp", address)
		if err != nil {
			taken = err
			continue
		}
		claims.Store(port, claim)
		l, err := net.Listen("tcp", address)
		if err != nil {
			taken = err
			continue
		}
		_ = l.Close()
		return port
	}
	t.Fatalf("no port is free on 127.0.0.1 from %d to %d: %v", first, last, taken)
	return ""
}

// Address returns 127.0.0.1 with such a port.
func Address(t testing.TB) string {
	t.Helper()
	return net.JoinHostPort("127.0.0.1", Port(t))
}
