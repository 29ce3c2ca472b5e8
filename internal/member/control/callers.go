package control

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"os"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// TLSConfig returns the configuration of the control port, which accepts only known clients. It reloads the
// certificate and the CA at each handshake, so that renewing them needs no restart.
func (h *Handler) TLSConfig() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
			config, err := loadTLSConfig(h.Config)
			if err != nil {
				h.Log.Error("the control port cannot be served", zap.Error(err))
			}
			return config, err
		},
	}
}

func loadTLSConfig(c server.Config) (*tls.Config, error) {
	certificate, err := pki.ReadMounted(c.TLSFile("control.crt"), c.TLSFile("control.key"))
	if err != nil {
		return nil, fmt.Errorf("load control certificate: %w", err)
	}
	pem, err := os.ReadFile(c.TLSFile("control-ca.crt"))
	if err != nil {
		return nil, fmt.Errorf("load control CA: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(pem) {
		return nil, errors.New("load control CA: no certificate in control-ca.crt")
	}
	return &tls.Config{
		MinVersion:             tls.VersionTLS13,
		Certificates:           []tls.Certificate{*certificate},
		ClientAuth:             tls.RequireAndVerifyClientCert,
		ClientCAs:              roots,
		SessionTicketsDisabled: true,
		VerifyConnection:       verifyClientName,
	}, nil
}

// restrictedClients holds the only request that each client other than the operator may send.
var restrictedClients = map[string]string{
	memberapi.RestoreCommonName:   "PUT " + memberapi.PathSnapshot,
	memberapi.WALReaderCommonName: "GET " + memberapi.PathWAL,
	memberapi.ArchiveCommonName:   "GET " + memberapi.PathRecords,
}

// verifyClientName accepts only the certificates of the operator and of restrictedClients.
func verifyClientName(state tls.ConnectionState) error {
	if name := state.PeerCertificates[0].Subject.CommonName; name != memberapi.OperatorCommonName && restrictedClients[name] == "" {
		return fmt.Errorf("client %q may not use the control port", name)
	}
	return nil
}

// authorizeClient allows the operator every request, and each other client only its own.
func authorizeClient(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := r.TLS.PeerCertificates[0].Subject.CommonName
		if name != memberapi.OperatorCommonName && restrictedClients[name] != r.Method+" "+r.URL.Path {
			writeJSON(w, http.StatusForbidden, memberapi.Refuse("", "This is not for %s to ask.", name))
			return
		}
		next.ServeHTTP(w, r)
	})
}
