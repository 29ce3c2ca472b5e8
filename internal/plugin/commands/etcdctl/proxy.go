package etcdctl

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

// proxy is an HTTP CONNECT proxy on the loopback interface that leads to the members of one cluster. A random password
// restricts it to this process. It terminates TLS, and presents a client certificate to the members that is kept only
// in memory.
type proxy struct {
	listener    net.Listener
	password    string
	upstreamTLS *tls.Config
	serverTLS   *tls.Config
	dial        func(context.Context, string) (net.Conn, error)
}

func startProxy(upstreamTLS *tls.Config, dial func(context.Context, string) (net.Conn, error)) (*proxy, error) {
	cert, err := newSelfSignedCert()
	if err != nil {
		return nil, err
	}
	p := &proxy{password: rand.Text(), upstreamTLS: upstreamTLS, dial: dial}
	p.serverTLS = &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{cert}, NextProtos: []string{"h2"}}
	if p.listener, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
		return nil, err
	}
	server := &http.Server{Handler: p, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = server.Serve(p.listener) }()
	return p, nil
}

func (p *proxy) close() { _ = p.listener.Close() }

func (p *proxy) url() string {
	return (&url.URL{Scheme: "http", User: url.UserPassword("quorate", p.password), Host: p.listener.Addr().String()}).String()
}

func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !p.isAuthorized(r) {
		http.Error(w, "this proxy is for another process", http.StatusProxyAuthRequired)
		return
	}
	if r.Method != http.MethodConnect {
		http.Error(w, "this proxy supports only CONNECT", http.StatusMethodNotAllowed)
		return
	}
	memberConn, err := p.dialUpstream(r.Context(), r.Host)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	clientConn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		_ = memberConn.Close()
		return
	}
	_ = clientConn.SetDeadline(time.Time{})
	if _, err := io.WriteString(clientConn, "HTTP/1.1 200 Connected\r\n\r\n"); err != nil || buffered.Reader.Buffered() > 0 {
		_ = clientConn.Close()
		_ = memberConn.Close()
		return
	}
	clientConn = tls.Server(clientConn, p.serverTLS)
	go func() { _, _ = io.Copy(memberConn, clientConn); _ = memberConn.Close() }()
	go func() { _, _ = io.Copy(clientConn, memberConn); _ = clientConn.Close() }()
}

func (p *proxy) isAuthorized(r *http.Request) bool {
	r.Header.Set("Authorization", r.Header.Get("Proxy-Authorization"))
	_, password, ok := r.BasicAuth()
	return ok && subtle.ConstantTimeCompare([]byte(password), []byte(p.password)) == 1
}

// dialUpstream connects to a member and verifies its certificate for the requested host.
func (p *proxy) dialUpstream(ctx context.Context, address string) (net.Conn, error) {
	conn, err := p.dial(ctx, address)
	if err != nil {
		return nil, err
	}
	config := p.upstreamTLS.Clone()
	config.NextProtos = []string{"h2"}
	if config.ServerName, _, err = net.SplitHostPort(address); err != nil {
		_ = conn.Close()
		return nil, err
	}
	tlsConn := tls.Client(conn, config)
	if err := tlsConn.HandshakeContext(ctx); err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("TLS handshake with the member at %s failed: %w", address, err)
	}
	return tlsConn, nil
}

// newSelfSignedCert creates the certificate that the proxy presents to etcdctl.
func newSelfSignedCert() (tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, err
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0)}
	raw, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	return tls.Certificate{Certificate: [][]byte{raw}, PrivateKey: key}, err
}
