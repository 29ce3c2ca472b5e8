package server

import (
	"crypto/tls"
	"os"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// A renewed certificate needs no restart: etcd and the control port read their own from
// the mounted Secret at each handshake. Whom to trust, the CA bundles, etcd reads only as
// it starts. So the operator compares what lies there with what etcd has loaded, and
// restarts members for the difference.

// HandshakeLog is for why a port cannot read its own certificates: the caller learns only of an
// "internal error". Anybody may call, so it writes a message once a minute.
func HandshakeLog(log *zap.Logger) *zap.Logger {
	return log.WithOptions(zap.WrapCore(func(c zapcore.Core) zapcore.Core { return zapcore.NewSamplerWithOptions(c, time.Minute, 1, 0) }))
}

// certificateForClients reads the client port's certificate at each handshake.
func certificateForClients(info transport.TLSInfo, log *zap.Logger) func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	log = HandshakeLog(log)
	return func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		pair, err := pki.ReadMounted(info.CertFile, info.KeyFile)
		if err != nil {
			log.Error("new clients are refused: the server certificate cannot be read", zap.Error(err))
		}
		return pair, err
	}
}

// setTLS names files. Our own peer CA signs nothing but this cluster's peers, so the
// address from which a peer calls proves nothing more: checking it would only cost
// reverse lookups.
func setTLS(e *embed.Config, c Config) {
	if c.PeerTLS {
		e.PeerTLSInfo = transport.TLSInfo{
			CertFile: c.TLSFile("peer.crt"), KeyFile: c.TLSFile("peer.key"),
			TrustedCAFile: c.TLSFile("peer-ca.crt"), ClientCertAuth: true,
			SkipClientSANVerify: true,
		}
		if c.SharedAuthority {
			// All members show the same certificate: one that is good for us is a peer's.
			e.PeerTLSInfo.AllowedHostname = e.AdvertisePeerUrls[0].Hostname() //nolint:staticcheck // etcd 3.5.0 knows no other
		}
	}
	if c.ClientTLS {
		e.ClientTLSInfo = transport.TLSInfo{
			CertFile: c.TLSFile("server.crt"), KeyFile: c.TLSFile("server.key"),
			TrustedCAFile: c.TLSFile("client-ca.crt"), ClientCertAuth: true,
		}
	}
}

// trustOnDisk digests the CA bundles for peers and clients.
func (c Config) trustOnDisk() string { return c.digest("peer-ca.crt", "client-ca.crt") }

// Trust is what lies on the disk, and what the server, if one runs, has loaded.
func (c Config) Trust(s *Server) *memberapi.Trust {
	t := &memberapi.Trust{
		OnDisk: c.trustOnDisk(), Control: c.digest("control-ca.crt"), Leaves: c.digest("peer.crt", "server.crt", "control.crt"),
	}
	if s != nil {
		t.Loaded = s.trusts
	}
	return t
}

// digest covers files that may not be there: a cluster in plain text has none.
func (c Config) digest(names ...string) string {
	contents := make([][]byte, len(names))
	for i, name := range names {
		contents[i], _ = os.ReadFile(c.TLSFile(name))
	}
	return memberapi.TrustDigest(contents...)
}
