package clientconn

import (
	"context"
	"crypto/x509"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

// Admission says which requests of a connection a member serves.
type Admission int32

const (
	// AdmitAll leaves all decisions to the request filter.
	AdmitAll Admission = iota
	// AdmitUsers limits the connection until it has logged in.
	AdmitUsers
	// AdmitNone refuses all requests, because authentication is off.
	AdmitNone
	// AdmitLater refuses all requests until the users of a new timeline are reconciled.
	AdmitLater
)

// The limits for clients that have shown neither a certificate nor a valid token.
const (
	// There may be many such connections. After a restart, gRPC clients reconnect without a request, and one that is closed reconnects
	// at once. memoryPerAnonymousConn is twice the buffers of one, with the calls that the request filter grants to its address.
	minAnonymousConns, maxAnonymousConns = 128, 4096
	memoryPerAnonymousConn               = 1 << 20

	// maxAnonymousRead limits the requests that can be refused before their client has to read the responses. It fits a login.
	maxAnonymousRead = 4 << 10
	// maxStall is how long a connection may leave its responses unread before it is closed.
	maxStall          = 5 * time.Second
	stallPollInterval = 10 * time.Millisecond
)

// Conn is a client's connection, below TLS. Its methods are safe for concurrent use once Table.Establish has returned.
type Conn struct {
	net.Conn
	table   *Table
	opened  time.Time
	address remoteAddr

	established bool
	plaintext   bool
	certificate *x509.Certificate // nil if the client has presented none
	frames      *frameConn        // nil unless the gRPC server has the connection

	user    atomic.Pointer[string] // nil until a request was served
	drained atomic.Bool

	mu              sync.Mutex // orders the changes of admission, limited, counter and closed
	counter         atomic.Pointer[atomic.Int64]
	admission       atomic.Int32
	limited         atomic.Bool
	closed          bool
	anonymousWrites atomic.Int32
}

// remoteAddr lets a request find its connection, because gRPC and TLS pass on nothing else of it.
type remoteAddr struct {
	net.Addr
	conn *Conn
}

// RemoteAddr returns an address that FromAddr accepts.
func (c *Conn) RemoteAddr() net.Addr { return &c.address }

// FromAddr returns the connection that has this remote address, or nil.
func FromAddr(addr net.Addr) *Conn {
	if a, ok := addr.(*remoteAddr); ok {
		return a.conn
	}
	return nil
}

// IP returns the client's address, or the zero value if it has none. The receiver may be nil.
func (c *Conn) IP() netip.Addr {
	if c == nil {
		return netip.Addr{}
	}
	address, _ := c.address.Addr.(*net.TCPAddr)
	return address.AddrPort().Addr()
}

// IsPlaintext reports whether the connection has no TLS. The receiver may be nil.
func (c *Conn) IsPlaintext() bool { return c != nil && c.plaintext }

// HasCertificate reports whether the client has presented a verified certificate. The receiver may be nil.
func (c *Conn) HasCertificate() bool { return c != nil && c.certificate != nil }

// Certificate returns the client's verified certificate, or nil.
func (c *Conn) Certificate() *x509.Certificate { return c.certificate }

// CommonName returns the name in the client's certificate, or "".
func (c *Conn) CommonName() string {
	if c.certificate == nil {
		return ""
	}
	return c.certificate.Subject.CommonName
}

// User returns the name from the last SetUser, or "".
func (c *Conn) User() string {
	if name := c.user.Load(); name != nil {
		return *name
	}
	return ""
}

// CountIn moves the connection from its previous counter to this one, until it is closed. It returns false if the counter then exceeds limit.
func (c *Conn) CountIn(counter *atomic.Int64, limit int64) bool {
	if c.counter.Load() == counter {
		return true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return true
	}
	if previous := c.counter.Swap(counter); previous != nil {
		previous.Add(-1)
	}
	return counter.Add(1) <= limit
}

// MayOmitLogin reports whether the client is served while authentication is off. It returns false for nil.
func (c *Conn) MayOmitLogin() bool {
	return c != nil && (c.certificate != nil || c.table.admit(c.plaintext) == AdmitAll)
}

// Admission returns the admission at the last read or write.
func (c *Conn) Admission() Admission { return Admission(c.admission.Load()) }

// IsClosed reports whether Close was called.
func (c *Conn) IsClosed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.closed
}

// IsLimited reports whether the limits before a login apply.
func (c *Conn) IsLimited() bool { return c.limited.Load() }

// SetUser records the user of a request, which is empty while authentication is off. It lifts the limits before a login.
// The receiver may be nil.
func (c *Conn) SetUser(name string) {
	if c == nil {
		return
	}
	if last := c.user.Load(); last == nil || *last != name {
		c.user.Store(new(name))
	}
	c.setLimited(false)
}

// RequireLogin applies the limits before a login again, because a request had no valid token. The receiver may be nil.
func (c *Conn) RequireLogin() {
	if c != nil {
		c.setLimited(true)
	}
}

func (c *Conn) setLimited(limited bool) {
	if c.Admission() != AdmitUsers || c.limited.Load() == limited {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.Admission() == AdmitUsers {
		c.setLimitedLocked(limited)
	}
}

func (c *Conn) setLimitedLocked(limited bool) {
	switch {
	case c.closed || c.limited.Swap(limited) == limited:
	case limited:
		c.table.anonymous.Track(context.Background(), c.Conn)
	default:
		c.table.anonymous.Untrack(c.Conn)
	}
}

// Read waits while a limited connection is written to: gRPC queues any number of responses for a client that does not read them.
func (c *Conn) Read(b []byte) (int, error) {
	if c.limited.Load() {
		b = b[:min(len(b), maxAnonymousRead)]
		for start := time.Now(); c.limited.Load() && c.anonymousWrites.Load() > 0; time.Sleep(stallPollInterval) {
			if time.Since(start) > maxStall {
				_ = c.Close()
				return 0, net.ErrClosed
			}
		}
	}
	n, err := c.Conn.Read(b)
	if !c.updateAdmission() {
		return 0, net.ErrClosed
	}
	return n, err
}

func (c *Conn) Write(b []byte) (int, error) {
	if !c.updateAdmission() {
		return 0, net.ErrClosed
	}
	if c.limited.Load() {
		c.anonymousWrites.Add(1)
		defer c.anonymousWrites.Add(-1)
	}
	return c.Conn.Write(b)
}

// updateAdmission closes the connection and returns false if authentication was turned off under it. etcd would then let its streams
// and WebSockets watch any key. The request filter handles the other changes.
func (c *Conn) updateAdmission() bool {
	if !c.established || c.certificate != nil || c.table.admit(c.plaintext) == c.Admission() {
		return true
	}
	c.mu.Lock()
	current := c.table.admit(c.plaintext)
	isLockedOut := c.Admission() == AdmitUsers && current == AdmitNone
	if !isLockedOut && c.admission.Swap(int32(current)) != int32(current) {
		c.setLimitedLocked(current != AdmitAll)
	}
	c.mu.Unlock()
	if isLockedOut {
		_ = c.Close()
	}
	return !isLockedOut
}

// Close may be called more than once.
func (c *Conn) Close() error {
	c.mu.Lock()
	wasClosed := c.closed
	c.closed = true
	if counter := c.counter.Swap(nil); counter != nil {
		counter.Add(-1)
	}
	c.mu.Unlock()
	if !wasClosed {
		c.table.remove(c)
	}
	return c.Conn.Close()
}
