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
	log := server.HandshakeLog(h.Log)
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
			config, err := loadTLSConfig(h.Config)
			if err != nil {
				log.Error("the control port cannot be served", zap.Error(err))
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

// verifyClientName accepts only the certificates of the operator and of a restore Job.
func verifyClientName(state tls.ConnectionState) error {
	switch name := state.PeerCertificates[0].Subject.CommonName; name {
	case memberapi.OperatorCommonName, memberapi.RestoreCommonName:
		return nil
	default:
		return fmt.Errorf("client %q is neither the operator nor a restore", name)
	}
}

// authorizeClient allows the operator every request, and a restore Job only the snapshot upload.
func authorizeClient(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := r.TLS.PeerCertificates[0].Subject.CommonName
		isUpload := r.Method == http.MethodPut && r.URL.Path == memberapi.PathSnapshot
		if name != memberapi.OperatorCommonName && (name != memberapi.RestoreCommonName || !isUpload) {
			writeJSON(w, http.StatusForbidden, memberapi.Refuse("", "This is not for %s to ask.", name))
			return
		}
		next.ServeHTTP(w, r)
	})
}
