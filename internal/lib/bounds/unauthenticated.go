package bounds

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"slices"
	"sync"
)

// maxCallers is how many connections a port for probes, metrics or the operator keeps. A few are needed.
const maxCallers = 64

// Unauthenticated bounds the connections that anybody can open, without credentials. A new one is never refused:
// otherwise one pod could take all places, and the kubelet's probe would fail. The address that has the
// most loses its oldest instead.
type Unauthenticated struct {
	// Max is how many connections are kept.
	Max int

	mu        sync.Mutex
	all       []pending // the oldest first
	byAddress map[string]int
}

type pending struct {
	conn    net.Conn
	address string
	cancel  context.CancelFunc
}

// Enter counts a connection. The context ends when it leaves, or is closed to make room.
func (s *Unauthenticated) Enter(ctx context.Context, conn net.Conn) context.Context {
	ctx, cancel := context.WithCancel(ctx)
	address, _, _ := net.SplitHostPort(conn.RemoteAddr().String())
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byAddress == nil {
		s.byAddress = map[string]int{}
	}
	s.all = append(s.all, pending{conn, address, cancel})
	s.byAddress[address]++
	if len(s.all) > s.Max {
		oldest := slices.MaxFunc(s.all, func(a, b pending) int { return s.byAddress[a.address] - s.byAddress[b.address] }).conn
		s.remove(oldest)
		if secure, ok := oldest.(*tls.Conn); ok {
			oldest = secure.NetConn() // TLS would wait until its last message is read
		}
		_ = oldest.Close()
	}
	return ctx
}

// Leave stops counting a connection, and does not close it.
func (s *Unauthenticated) Leave(conn net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.remove(conn)
}

func (s *Unauthenticated) remove(conn net.Conn) {
	i := slices.IndexFunc(s.all, func(o pending) bool { return o.conn == conn })
	if i < 0 {
		return
	}
	gone := s.all[i]
	s.all = slices.Delete(s.all, i, i+1)
	if s.byAddress[gone.address]--; s.byAddress[gone.address] == 0 {
		delete(s.byAddress, gone.address)
	}
	gone.cancel()
}

// Server bounds the memory that callers of a server can take. By default Go keeps 1 MiB of headers for each of any number of connections.
func Server(server *http.Server) *http.Server { return ServerFor(maxCallers, server) }

// ServerFor is Server for another number of connections.
func ServerFor(connections int, server *http.Server) *http.Server {
	callers := &Unauthenticated{Max: connections}
	server.MaxHeaderBytes = MaxHeader
	server.ConnContext = callers.Enter
	server.ConnState = func(conn net.Conn, state http.ConnState) {
		if state == http.StateClosed || state == http.StateHijacked {
			callers.Leave(conn)
		}
	}
	return server
}
