package server

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"google.golang.org/grpc/credentials"

	"github.com/quorate/quorate/internal/member/clientconn"
)

// Go's HTTP server can also carry gRPC, but it needs twice the CPU for each small request, and large reads then starve
// watches. Each connection therefore goes to a dedicated server for its protocol. The first bytes reveal the protocol,
// because gRPC clients offer only HTTP/2.

const (
	http1 = "http/1.1"
	http2 = "h2"
)

// protocolDetector distinguishes TLS from plaintext, and gRPC clients from HTTP clients.
type protocolDetector struct {
	tlsConfig       *tls.Config
	allowsPlaintext bool
	conns           *clientconn.Table
	admit           func(*clientconn.Conn) bool
}

func (s *Server) newProtocolDetector() (protocolDetector, error) {
	info := s.Config().ClientTLSInfo
	onlyGRPC, err := info.ServerConfig()
	if err != nil {
		return protocolDetector{}, fmt.Errorf("configure TLS for clients: %w", err)
	}
	onlyGRPC.GetCertificate = certificateForClients(info, s.GetLogger())
	if s.config.OptionalClientCerts {
		onlyGRPC.ClientAuth = tls.VerifyClientCertIfGiven
	}
	withHTTP1 := onlyGRPC.Clone()
	withHTTP1.NextProtos = []string{http2, http1}
	onlyGRPC.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if !slices.Contains(hello.SupportedProtos, http1) {
			return nil, nil //nolint:nilnil // nil keeps the original configuration
		}
		hello.Conn.(*sniffedConn).offersHTTP1 = true
		return withHTTP1, nil
	}
	return protocolDetector{tlsConfig: onlyGRPC, allowsPlaintext: s.config.Plaintext != "", conns: s.conns, admit: s.filter.AdmitConn}, nil
}

// sniffedConn is a connection whose first bytes are inspected to detect the protocol.
type sniffedConn struct {
	net.Conn
	offersHTTP1 bool
	peeked      []byte // bytes that the detection consumed and the server must still read
}

func (c *sniffedConn) Read(b []byte) (int, error) {
	if len(c.peeked) == 0 {
		return c.Conn.Read(b)
	}
	n := copy(b, c.peeked)
	c.peeked = c.peeked[n:]
	return n, nil
}

// http2Preface is the start of every HTTP/2 connection. No HTTP/1 request starts with it.
var http2Preface = []byte("PRI")

// tlsHandshake is the first byte of every TLS connection.
const tlsHandshake = 0x16

// detect determines the protocol and returns the connection to pass to the server. With TLS it performs the handshake.
func (d protocolDetector) detect(conn *clientconn.Conn) (_ net.Conn, isGRPC bool, _ error) {
	sniffed := &sniffedConn{Conn: conn, peeked: make([]byte, len(http2Preface))}
	if _, err := io.ReadFull(conn, sniffed.peeked); err != nil {
		return nil, false, err
	}
	if d.allowsPlaintext && sniffed.peeked[0] != tlsHandshake {
		d.conns.Establish(conn, nil)
		return sniffed, bytes.Equal(sniffed.peeked, http2Preface), nil
	}
	tlsConn := tls.Server(sniffed, d.tlsConfig)
	if err := tlsConn.Handshake(); err != nil {
		if expired := d.findExpiredCertificate(err); expired != nil {
			d.conns.RecordExpired(conn, expired)
		}
		return nil, false, err
	}
	state := tlsConn.ConnectionState()
	d.conns.Establish(conn, &state)
	return tlsConn, !sniffed.offersHTTP1 && state.NegotiatedProtocol == http2, nil
}

// findExpiredCertificate returns the client's certificate if the handshake would have accepted it before its expiry, or else nil.
func (d protocolDetector) findExpiredCertificate(handshakeErr error) *x509.Certificate {
	refused, ok := errors.AsType[*tls.CertificateVerificationError](handshakeErr)
	if !ok || len(refused.UnverifiedCertificates) == 0 || time.Now().Before(refused.UnverifiedCertificates[0].NotAfter) {
		return nil
	}
	leaf, intermediates := refused.UnverifiedCertificates[0], x509.NewCertPool()
	for _, certificate := range refused.UnverifiedCertificates[1:] {
		intermediates.AddCert(certificate)
	}
	if _, err := leaf.Verify(x509.VerifyOptions{
		Roots: d.tlsConfig.ClientCAs, Intermediates: intermediates, CurrentTime: leaf.NotAfter, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}); err != nil {
		return nil
	}
	return leaf
}

// establishedTLS implements gRPC transport credentials for connections whose handshake is already complete. etcd needs
// them to read the user name from the certificate.
type establishedTLS struct{}

func (establishedTLS) ServerHandshake(conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	tlsConn, ok := conn.(*tls.Conn)
	if !ok {
		return clientconn.FollowFrames(conn), nil, nil
	}
	return clientconn.FollowFrames(conn), credentials.TLSInfo{
		State: tlsConn.ConnectionState(), CommonAuthInfo: credentials.CommonAuthInfo{SecurityLevel: credentials.PrivacyAndIntegrity},
	}, nil
}

func (establishedTLS) ClientHandshake(context.Context, string, net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return nil, nil, errors.New("these credentials are a server's")
}

func (establishedTLS) Info() credentials.ProtocolInfo {
	return credentials.ProtocolInfo{SecurityProtocol: "tls"}
}

func (e establishedTLS) Clone() credentials.TransportCredentials { return e }

func (establishedTLS) OverrideServerName(string) error { return nil }
