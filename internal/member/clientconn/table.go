package clientconn

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc/peer"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// Table holds the connections of one client port. It is safe for concurrent use.
type Table struct {
	admit     func(plaintext bool) Admission
	anonymous bounds.ConnLimiter // connections that have not logged in

	mu   sync.RWMutex
	open map[*Conn]bool
	// drainTime is that of the last MarkDrained.
	drainTime time.Time
	recent    map[client]time.Time // closed connections, with the time at which the last one was opened
}

// NewTable returns an empty table. admit returns the current Admission of clients without a certificate. It is called for each
// of their reads and writes, so it must not block. memoryLimit is that of the process, in bytes.
func NewTable(admit func(plaintext bool) Admission, memoryLimit int64) *Table {
	total := int(max(minAnonymousConns, min(maxAnonymousConns, memoryLimit/memoryPerAnonymousConn)))
	return &Table{
		admit: admit, open: map[*Conn]bool{}, recent: map[client]time.Time{},
		anonymous: bounds.ConnLimiter{Max: total},
	}
}

// Wrap returns the Conn for an accepted connection, before its TLS handshake.
func (t *Table) Wrap(accepted net.Conn) *Conn {
	c := &Conn{Conn: accepted, table: t, opened: time.Now()}
	c.address = remoteAddr{accepted.RemoteAddr(), c}
	return c
}

// Establish adds a connection before it is passed to a server. state is nil for plaintext.
func (t *Table) Establish(c *Conn, state *tls.ConnectionState) {
	c.established, c.plaintext = true, state == nil
	if state != nil && len(state.VerifiedChains) > 0 {
		c.certificate = state.VerifiedChains[0][0]
	}
	c.updateAdmission()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.open[c] = true
}

// RecordExpired notes a connection that is refused only because its certificate has expired.
func (t *Table) RecordExpired(c *Conn, certificate *x509.Certificate) {
	c.certificate = certificate
	t.mu.Lock()
	defer t.mu.Unlock()
	t.remember(c)
}

func (t *Table) remove(c *Conn) {
	t.anonymous.Untrack(c.Conn)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.open[c] {
		delete(t.open, c)
		t.remember(c)
	}
}

// MarkDrained records that all clients were asked to reconnect. Their old connections may stay open for long calls, such as Lock.
func (t *Table) MarkDrained() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.drainTime = time.Now()
	for c := range t.open {
		c.drained.Store(true)
	}
}

// IsDrainedSince reports whether clients were asked to reconnect after a time, and none is connected but Quorate itself.
// A client that addresses the pod directly, or through a Service of its own, comes back after a drain.
func (t *Table) IsDrainedSince(since time.Time) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	for c := range t.open {
		if c.CommonName() != etcd.Root {
			return false
		}
	}
	return t.drainTime.After(since)
}

type contextKey struct{}

// NewContext is for http.Server.ConnContext.
func NewContext(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, contextKey{}, FromAddr(conn.RemoteAddr()))
}

// FromContext returns the connection of an HTTP request.
func FromContext(ctx context.Context) *Conn { return ctx.Value(contextKey{}).(*Conn) }

// IsFromGateway reports whether the caller of a gRPC method is the in-process JSON gateway.
func IsFromGateway(ctx context.Context) bool {
	caller, known := peer.FromContext(ctx)
	return known && caller.Addr != nil && caller.Addr.Network() == "pipe"
}
