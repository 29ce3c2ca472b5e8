package server

import (
	"crypto/tls"
	"os"

	"go.etcd.io/etcd/client/pkg/v3/tlsutil"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// A renewed certificate needs no restart, because etcd and the control port read their certificates from the mounted
// Secret at each handshake. But etcd reads the CA bundles only at startup. The operator therefore compares the mounted
// bundles with the loaded ones, and restarts a member if they differ.

// certificateForClients reads the client port's certificate at each handshake. It logs a failure, which the client sees only as
// "internal error".
func certificateForClients(info transport.TLSInfo, log *zap.Logger) func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	return func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		pair, err := pki.ReadMounted(info.CertFile, info.KeyFile)
		if err != nil {
			log.Error("new clients are refused: the server certificate cannot be read", zap.Error(err))
		}
		return pair, err
	}
}

// setTLS sets the protocol and the paths of the certificates. Quorate's own peer CA signs only this cluster's peers, so checking a
// peer's source address would add no security and would cost reverse DNS lookups.
func setTLS(e *embed.Config, c Config) {
	// There is no maximum version, so peers and the operator use TLS 1.3, and no list of suites can lock them out.
	e.TlsMinVersion, e.CipherSuites = c.TLSMinVersion, c.CipherSuites
	if len(c.CipherSuites) == 0 && c.TLSMinVersion != string(tlsutil.TLSVersion13) {
		for _, id := range pki.AEADCipherSuites() {
			e.CipherSuites = append(e.CipherSuites, tls.CipherSuiteName(id))
		}
	}
	e.PeerTLSInfo = transport.TLSInfo{
		CertFile: c.TLSFile("peer.crt"), KeyFile: c.TLSFile("peer.key"),
		TrustedCAFile: c.TLSFile("peer-ca.crt"), ClientCertAuth: true,
		SkipClientSANVerify: true,
	}
	if c.SharedCA {
		// All members present the same certificate, so a peer's certificate must be valid for this member's host name.
		e.PeerTLSInfo.AllowedHostname = e.AdvertisePeerUrls[0].Hostname() //nolint:staticcheck // etcd 3.5.0 has no alternative
	}
	e.ClientTLSInfo = transport.TLSInfo{
		CertFile: c.TLSFile("server.crt"), KeyFile: c.TLSFile("server.key"),
		TrustedCAFile: c.TLSFile("client-ca.crt"), ClientCertAuth: true,
	}
}

// trustOnDisk returns the digest of the mounted peer and client CA bundles.
func (c Config) trustOnDisk() string { return c.digestFiles("peer-ca.crt", "client-ca.crt") }

// Trust returns the digests of the mounted files and of the CA bundles that s has loaded. s is nil if etcd is not running.
func (c Config) Trust(s *Server) *memberapi.Trust {
	t := &memberapi.Trust{
		OnDisk: c.trustOnDisk(), Control: c.digestFiles("control-ca.crt"), Leaves: c.digestFiles("peer.crt", "server.crt", "control.crt"),
	}
	if s != nil {
		t.Loaded = s.loadedTrust
	}
	return t
}

// digestFiles hashes files of the mounted Secret. A missing file counts as empty.
func (c Config) digestFiles(names ...string) string {
	contents := make([][]byte, len(names))
	for i, name := range names {
		contents[i], _ = os.ReadFile(c.TLSFile(name))
	}
	return memberapi.TrustDigest(contents...)
}
