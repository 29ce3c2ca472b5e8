package server

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.uber.org/zap"
	"google.golang.org/grpc/credentials"
)

// Go's HTTP server can also carry gRPC, but it needs twice the CPU for each small request, and large reads then starve
// watches. Each connection therefore goes to a dedicated server for its protocol. The first bytes reveal the protocol,
// because gRPC clients offer only HTTP/2.

const (
	http1 = "http/1.1"
	http2 = "h2"
)

// protocolDetector distinguishes gRPC clients from HTTP clients.
type protocolDetector struct {
	tlsConfig *tls.Config // nil without TLS
}

func newProtocolDetector(info transport.TLSInfo, optionalClientCerts bool, log *zap.Logger) (protocolDetector, error) {
	if info.Empty() {
		return protocolDetector{}, nil
	}
	onlyGRPC, err := info.ServerConfig()
	if err != nil {
		return protocolDetector{}, fmt.Errorf("configure TLS for clients: %w", err)
	}
	onlyGRPC.GetCertificate = certificateForClients(info, log)
	if optionalClientCerts {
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
	return protocolDetector{tlsConfig: onlyGRPC}, nil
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

// detect determines the protocol and returns the connection to pass to the server. With TLS it performs the handshake.
func (d protocolDetector) detect(conn net.Conn) (_ net.Conn, isGRPC bool, _ error) {
	sniffed := &sniffedConn{Conn: conn}
	if d.tlsConfig == nil {
		prefix := make([]byte, len(http2Preface))
		if _, err := io.ReadFull(conn, prefix); err != nil {
			return nil, false, err
		}
		sniffed.peeked = prefix
		return sniffed, bytes.Equal(prefix, http2Preface), nil
	}
	tlsConn := tls.Server(sniffed, d.tlsConfig)
	if err := tlsConn.Handshake(); err != nil {
		return nil, false, err
	}
	return tlsConn, !sniffed.offersHTTP1 && tlsConn.ConnectionState().NegotiatedProtocol == http2, nil
}

// establishedTLS implements gRPC transport credentials for connections whose handshake is already complete. etcd needs
// them to read the user name from the certificate.
type establishedTLS struct{}

func (establishedTLS) ServerHandshake(conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	tlsConn, ok := conn.(*tls.Conn)
	if !ok {
		return conn, nil, nil
	}
	return conn, credentials.TLSInfo{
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
