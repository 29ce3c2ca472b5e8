package plugin

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"net/url"
	"time"
)

// proxy is an HTTP proxy on loopback for one process: who comes without its password is refused. Behind it are
// the members of one cluster, to whom it shows the client certificate that it has in memory.
type proxy struct {
	listener net.Listener
	password string
	members  *tls.Config // nil for a cluster without TLS
	visitors *tls.Config
	dial     func(context.Context, string) (net.Conn, error)
}

func openProxy(members *tls.Config, dial func(context.Context, string) (net.Conn, error)) (*proxy, error) {
	g := &proxy{password: rand.Text(), members: members, dial: dial}
	if members != nil {
		own, err := selfSigned()
		if err != nil {
			return nil, err
		}
		g.visitors = &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{own}, NextProtos: []string{"h2"}}
	}
	var err error
	if g.listener, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
		return nil, err
	}
	server := &http.Server{Handler: g, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = server.Serve(g.listener) }()
	return g, nil
}

func (g *proxy) close() { _ = g.listener.Close() }

func (g *proxy) url() string {
	return (&url.URL{Scheme: "http", User: url.UserPassword("quorate", g.password), Host: g.listener.Addr().String()}).String()
}

func (g *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !g.knows(r) {
		http.Error(w, "this proxy is for another process", http.StatusProxyAuthRequired)
		return
	}
	if r.Method != http.MethodConnect {
		http.Error(w, "this proxy supports only CONNECT", http.StatusMethodNotAllowed)
		return
	}
	member, err := g.connect(r.Context(), r.Host)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	visitor, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		_ = member.Close()
		return
	}
	_ = visitor.SetDeadline(time.Time{})
	if _, err := io.WriteString(visitor, "HTTP/1.1 200 Connected\r\n\r\n"); err != nil || buffered.Reader.Buffered() > 0 {
		_ = visitor.Close()
		_ = member.Close()
		return
	}
	if g.visitors != nil {
		visitor = tls.Server(visitor, g.visitors)
	}
	go func() { _, _ = io.Copy(member, visitor); _ = member.Close() }()
	go func() { _, _ = io.Copy(visitor, member); _ = visitor.Close() }()
}

func (g *proxy) knows(r *http.Request) bool {
	r.Header.Set("Authorization", r.Header.Get("Proxy-Authorization"))
	_, password, ok := r.BasicAuth()
	return ok && subtle.ConstantTimeCompare([]byte(password), []byte(g.password)) == 1
}

// connect reaches a member and checks that it is the one.
func (g *proxy) connect(ctx context.Context, address string) (net.Conn, error) {
	conn, err := g.dial(ctx, address)
	if err != nil || g.members == nil {
		return conn, err
	}
	config := g.members.Clone()
	config.NextProtos = []string{"h2"}
	if config.ServerName, _, err = net.SplitHostPort(address); err != nil {
		_ = conn.Close()
		return nil, err
	}
	member := tls.Client(conn, config)
	if err := member.HandshakeContext(ctx); err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("TLS handshake with the member at %s failed: %w", address, err)
	}
	return member, nil
}

// selfSigned is a certificate for this process to show itself.
func selfSigned() (tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, err
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0)}
	raw, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	return tls.Certificate{Certificate: [][]byte{raw}, PrivateKey: key}, err
}
