package clientconn

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// Table holds the connections of one client port. It is safe for concurrent use.
type Table struct {
	admit     func(plaintext bool) Admission
	anonymous bounds.ConnLimiter // connections that have not logged in
	sending   bounds.ConnLimiter // those of them that hold more than a login

	mu     sync.RWMutex
	lastID uint64
	open   map[string]*Conn
	// drainTime is that of the last MarkDrained.
	drainTime time.Time
	recent    map[client]time.Time // closed connections, with the time at which the last one was opened
}

// NewTable returns an empty table. admit returns the current Admission of clients without a certificate. It is called for each
// of their reads and writes, so it must not block. memoryLimit is that of the process, in bytes.
func NewTable(admit func(plaintext bool) Admission, memoryLimit int64) *Table {
	total := int(max(maxAnonymousConns, min(maxTotalAnonymousConns, memoryLimit/memoryPerAnonymousConn)))
	return &Table{
		admit: admit, open: map[string]*Conn{}, recent: map[client]time.Time{},
		anonymous: bounds.ConnLimiter{Max: total, MaxPerAddress: maxAnonymousConns}, sending: bounds.ConnLimiter{Max: maxAnonymousConns},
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
	t.lastID++
	c.id = strconv.FormatUint(t.lastID, 10)
	t.open[c.id] = c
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
	if t.open[c.id] == c {
		delete(t.open, c.id)
		t.remember(c)
	}
}

// MarkDrained records that all clients were asked to reconnect. Their old connections may stay open for long calls, such as Lock.
func (t *Table) MarkDrained() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.drainTime = time.Now()
	for _, c := range t.open {
		c.drained.Store(true)
	}
}

// IsDrainedSince reports whether clients were asked to reconnect after a time, and none is connected but Quorate itself.
// A client that addresses the pod directly, or through a Service of its own, comes back after a drain.
func (t *Table) IsDrainedSince(since time.Time) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	for _, c := range t.open {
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

// gatewayKey is the metadata with the ID of the connection on whose behalf the JSON gateway calls.
const gatewayKey = "quorate-connection"

// WrapGateway lets Find see through the JSON gateway.
func WrapGateway(gateway http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Grpc-Metadata-"+gatewayKey, r.Context().Value(contextKey{}).(*Conn).id)
		gateway.ServeHTTP(w, r)
	})
}

// IsFromGateway reports whether the caller of a gRPC method is the in-process JSON gateway.
func IsFromGateway(ctx context.Context) bool {
	caller, known := peer.FromContext(ctx)
	return known && caller.Addr != nil && caller.Addr.Network() == "pipe"
}

// Find returns the connection of a gRPC call or an HTTP request. It returns nil if a client of the JSON gateway has disconnected.
func (t *Table) Find(ctx context.Context) *Conn {
	if caller, known := peer.FromContext(ctx); known {
		if c := FromAddr(caller.Addr); c != nil {
			return c
		}
	}
	if c, ok := ctx.Value(contextKey{}).(*Conn); ok {
		return c
	}
	if ids := metadata.ValueFromIncomingContext(ctx, gatewayKey); len(ids) == 1 && IsFromGateway(ctx) {
		t.mu.RLock()
		defer t.mu.RUnlock()
		return t.open[ids[0]]
	}
	return nil
}
