package bounds

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"slices"
	"sync"
)

// defaultMaxConns is the connection limit of a port that serves probes, metrics or the operator. Normal use needs only
// a few connections.
const defaultMaxConns = 64

// ConnLimiter limits the number of connections that clients can open without credentials. At the limit, it closes the
// oldest connection of the IP address that has the most. It never rejects a new connection, because one pod could then
// fill all slots and make the kubelet's probe fail.
type ConnLimiter struct {
	// Max is the maximum number of open connections.
	Max int

	mu             sync.Mutex
	conns          []trackedConn // oldest first
	countByAddress map[string]int
}

type trackedConn struct {
	conn    net.Conn
	address string
	cancel  context.CancelFunc
}

// Track starts counting a connection. The returned context is canceled when the connection is untracked or evicted.
func (l *ConnLimiter) Track(ctx context.Context, conn net.Conn) context.Context {
	ctx, cancel := context.WithCancel(ctx)
	address, _, _ := net.SplitHostPort(conn.RemoteAddr().String())
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.countByAddress == nil {
		l.countByAddress = map[string]int{}
	}
	l.conns = append(l.conns, trackedConn{conn, address, cancel})
	l.countByAddress[address]++
	if len(l.conns) > l.Max {
		oldest := slices.MaxFunc(l.conns, func(a, b trackedConn) int { return l.countByAddress[a.address] - l.countByAddress[b.address] }).conn
		l.remove(oldest)
		if tlsConn, ok := oldest.(*tls.Conn); ok {
			oldest = tlsConn.NetConn() // Closing the TLS connection could block until the peer reads the close alert.
		}
		_ = oldest.Close()
	}
	return ctx
}

// Untrack stops counting a connection. It does not close the connection.
func (l *ConnLimiter) Untrack(conn net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.remove(conn)
}

func (l *ConnLimiter) remove(conn net.Conn) {
	i := slices.IndexFunc(l.conns, func(o trackedConn) bool { return o.conn == conn })
	if i < 0 {
		return
	}
	removed := l.conns[i]
	l.conns = slices.Delete(l.conns, i, i+1)
	if l.countByAddress[removed.address]--; l.countByAddress[removed.address] == 0 {
		delete(l.countByAddress, removed.address)
	}
	removed.cancel()
}

// LimitServer limits the header size and the connections of server, and returns it. This bounds the memory that
// clients can consume: by default, Go accepts any number of connections with 1 MiB of headers each.
func LimitServer(server *http.Server) *http.Server {
	return LimitServerTo(defaultMaxConns, server)
}

// LimitServerTo is like LimitServer with a custom connection limit.
func LimitServerTo(maxConns int, server *http.Server) *http.Server {
	limiter := &ConnLimiter{Max: maxConns}
	server.MaxHeaderBytes = MaxHeaderBytes
	server.ConnContext = limiter.Track
	server.ConnState = func(conn net.Conn, state http.ConnState) {
		if state == http.StateClosed || state == http.StateHijacked {
			limiter.Untrack(conn)
		}
	}
	return server
}
