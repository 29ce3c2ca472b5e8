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

// Go's HTTP server can carry gRPC too, at twice the CPU for each small request, and large
// reads then starve watches. So each connection goes to a server of its own protocol, and
// which that is shows in its first bytes: gRPC's clients offer nothing but HTTP/2.

const (
	http1 = "http/1.1"
	http2 = "h2"
)

// split tells gRPC's clients from others.
type split struct {
	secure *tls.Config // nil in plain text
}

func newSplit(info transport.TLSInfo, log *zap.Logger) (split, error) {
	if info.Empty() {
		return split{}, nil
	}
	onlyGRPC, err := info.ServerConfig()
	if err != nil {
		return split{}, fmt.Errorf("configure TLS for clients: %w", err)
	}
	onlyGRPC.GetCertificate = certificateForClients(info, log)
	both := onlyGRPC.Clone()
	both.NextProtos = []string{http2, http1}
	onlyGRPC.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if !slices.Contains(hello.SupportedProtos, http1) {
			return nil, nil //nolint:nilnil // that is how to keep the configuration
		}
		hello.Conn.(*arrival).offersHTTP1 = true
		return both, nil
	}
	return split{secure: onlyGRPC}, nil
}

// arrival is a connection whose client has not said all yet.
type arrival struct {
	net.Conn
	offersHTTP1 bool
	read        []byte // what was read to find out, and is still to be read by the server
}

func (a *arrival) Read(b []byte) (int, error) {
	if len(a.read) == 0 {
		return a.Conn.Read(b)
	}
	n := copy(b, a.read)
	a.read = a.read[n:]
	return n, nil
}

// preface is how each HTTP/2 connection begins; no request of HTTP/1 does.
var preface = []byte("PRI")

// hello returns the connection as its server takes it.
func (s split) hello(conn net.Conn) (_ net.Conn, isGRPC bool, _ error) {
	a := &arrival{Conn: conn}
	if s.secure == nil {
		first := make([]byte, len(preface))
		if _, err := io.ReadFull(conn, first); err != nil {
			return nil, false, err
		}
		a.read = first
		return a, bytes.Equal(first, preface), nil
	}
	secured := tls.Server(a, s.secure)
	if err := secured.Handshake(); err != nil {
		return nil, false, err
	}
	return secured, !a.offersHTTP1 && secured.ConnectionState().NegotiatedProtocol == http2, nil
}

// greeted are gRPC's credentials for connections whose handshake is done: etcd takes the
// user's name from the certificate.
type greeted struct{}

func (greeted) ServerHandshake(conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	secured, ok := conn.(*tls.Conn)
	if !ok {
		return conn, nil, nil
	}
	return conn, credentials.TLSInfo{
		State: secured.ConnectionState(), CommonAuthInfo: credentials.CommonAuthInfo{SecurityLevel: credentials.PrivacyAndIntegrity},
	}, nil
}

func (greeted) ClientHandshake(context.Context, string, net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return nil, nil, errors.New("these credentials are a server's")
}

func (greeted) Info() credentials.ProtocolInfo {
	return credentials.ProtocolInfo{SecurityProtocol: "tls"}
}

func (g greeted) Clone() credentials.TransportCredentials { return g }

func (greeted) OverrideServerName(string) error { return nil }
