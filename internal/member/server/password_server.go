package server

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"runtime"
	"sync/atomic"

	"go.etcd.io/etcd/server/v3/auth"
	"golang.org/x/sync/semaphore"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// maxAnonymousConns limits the connections that have shown neither a certificate nor a valid token.
const maxAnonymousConns = 128

// lacksCertificate reports whether conn uses TLS without a verified client certificate.
func lacksCertificate(conn net.Conn) bool {
	tlsConn, ok := conn.(*tls.Conn)
	return ok && len(tlsConn.ConnectionState().VerifiedChains) == 0
}

// newPasswordServer returns the server for clients without a certificate: base, with a passwordGate and small buffers.
func (s *Server) newPasswordServer(base *http.Server) *http.Server {
	users, limiter := s.Server.AuthStore(), &s.Clients.anonymous
	logins := semaphore.NewWeighted(int64(max(2, runtime.GOMAXPROCS(0)/2)))
	return &http.Server{
		Handler:           passwordGate{users: users, filter: s.filter, logins: logins, next: base.Handler},
		ReadHeaderTimeout: base.ReadHeaderTimeout, ErrorLog: base.ErrorLog, MaxHeaderBytes: bounds.MaxHeaderBytes, DisableGeneralOptionsHandler: true,
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams: base.HTTP2.MaxConcurrentStreams, MaxReadFrameSize: 16 << 10, MaxReceiveBufferPerConnection: 256 << 10,
			SendPingTimeout: s.Config().GRPCKeepAliveInterval, PingTimeout: s.Config().GRPCKeepAliveTimeout,
		},
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			sniffed := conn.(*tls.Conn).NetConn().(*sniffedConn)
			guarded := &passwordConn{Conn: sniffed.Conn, users: users, limiter: limiter}
			sniffed.Conn = guarded // below TLS, because the HTTP server needs a *tls.Conn
			limiter.Track(ctx, guarded.Conn)
			return context.WithValue(ctx, passwordConnKey{}, guarded)
		},
	}
}

type passwordConnKey struct{}

// passwordConn is the connection of a client without a certificate. After a login, it carries no byte while
// authentication is off: etcd would allow its open streams and WebSockets to watch any key.
type passwordConn struct {
	net.Conn
	users             auth.AuthStore
	limiter           *bounds.ConnLimiter
	loggedIn          atomic.Bool
	anonymousRequests atomic.Int32
}

func (c *passwordConn) markLoggedIn() {
	if !c.loggedIn.Swap(true) {
		c.limiter.Untrack(c.Conn)
	}
}

func (c *passwordConn) closeIfAuthOff() bool {
	if !c.loggedIn.Load() || c.users.IsAuthEnabled() {
		return false
	}
	_ = c.Close()
	return true
}

func (c *passwordConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if c.closeIfAuthOff() {
		return 0, net.ErrClosed
	}
	return n, err
}

func (c *passwordConn) Write(b []byte) (int, error) {
	if c.closeIfAuthOff() {
		return 0, net.ErrClosed
	}
	return c.Conn.Write(b)
}

func (c *passwordConn) Close() error {
	c.limiter.Untrack(c.Conn)
	return c.Conn.Close()
}
