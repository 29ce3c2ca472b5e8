package simcluster

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// loopbackNetwork is a /16 network that belongs to the process that listens on its first address.
type loopbackNetwork struct {
	prefix      string
	reservation net.Listener
}

var reserveNetwork = sync.OnceValue(func() loopbackNetwork {
	for i := 220; i < 240; i++ { // The real members of other packages use the networks below and above.
		prefix := fmt.Sprintf("127.%d", i)
		if listener, err := net.Listen("tcp", net.JoinHostPort(prefix+".0.1", strconv.Itoa(memberapi.Port))); err == nil {
			return loopbackNetwork{prefix: prefix, reservation: listener}
		}
	}
	panic("other processes have reserved all loopback networks from 127.220 to 127.239")
})

var addressCounter atomic.Int32

// NextAddress returns a loopback address that no other caller gets, not even in another process.
func NextAddress() string {
	n := addressCounter.Add(1)
	return fmt.Sprintf("%s.%d.%d", reserveNetwork().prefix, n/250, n%250+1)
}

// Port is a TLS port of a member.
type Port struct {
	Number int
	// certificate and clientCA name entries of the member Secret, without their extensions.
	certificate, clientCA string
	protocol              string
}

// The ports that the operator connects to. Only etcd's offers HTTP/2.
var (
	AgentPort = Port{Number: memberapi.Port, certificate: "control", clientCA: "control-ca", protocol: "http/1.1"}
	EtcdPort  = Port{Number: 2379, certificate: "server", clientCA: "client-ca", protocol: "h2"}
)

// TLSConfig returns the configuration of the port for the content of a member Secret.
func (p Port) TLSConfig(secret pki.Content) (*tls.Config, error) {
	pair, err := tls.X509KeyPair(secret[p.certificate+".crt"], secret[p.certificate+".key"])
	if err != nil {
		return nil, fmt.Errorf("load the %s certificate: %w", p.certificate, err)
	}

	clientCAs := x509.NewCertPool()
	clientCAs.AppendCertsFromPEM(secret[p.clientCA+".crt"])
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{pair}, ClientCAs: clientCAs, ClientAuth: tls.RequireAndVerifyClientCert,
		NextProtos: []string{p.protocol}, SessionTicketsDisabled: true,
	}, nil
}
