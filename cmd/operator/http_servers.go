package main

import (
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/pki"
)

// disabledAddress is the bind address that disables a server.
const disabledAddress = "0"

// addHTTPServers adds the probe and metrics servers to the manager. The manager's built-in servers are not used
// because they have no limits: any pod could exhaust the operator's memory through them.
func addHTTPServers(mgr manager.Manager, o *options) error {
	if err := addHTTPServer(mgr, "probes", o.probeAddress, newProbeHandler(http.StatusOK), nil); err != nil {
		return err
	}
	handler := promhttp.HandlerFor(metrics.Registry, promhttp.HandlerOpts{})
	var tlsConfig *tls.Config
	if o.metricsSecure {
		authorizer, err := newMetricsAuthorizer(mgr.GetConfig())
		if err != nil {
			return err
		}
		if tlsConfig, err = newSelfSignedTLSConfig(); err != nil {
			return fmt.Errorf("create a certificate for the metrics: %w", err)
		}
		handler = authorizer.requireAuthorization(handler)
	}
	routes := http.NewServeMux()
	routes.Handle("GET "+metricsPath, handler)
	return addHTTPServer(mgr, "metrics", o.metricsAddress, routes, tlsConfig)
}

// newProbeHandler reports that the operator is alive, and answers the readiness probe with a status code.
func newProbeHandler(readiness int) http.Handler {
	probes := http.NewServeMux()
	probes.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "ok") })
	probes.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(readiness)
		_, _ = io.WriteString(w, strings.ToLower(http.StatusText(readiness)))
	})
	return probes
}

func addHTTPServer(mgr manager.Manager, name, address string, handler http.Handler, tlsConfig *tls.Config) error {
	if address == disabledAddress {
		return nil
	}
	server, err := newHTTPServer(name, address, handler, tlsConfig)
	if err != nil {
		return err
	}
	return mgr.Add(server)
}

// newHTTPServer returns a server that listens, and does not serve yet. tlsConfig may be nil.
func newHTTPServer(name, address string, handler http.Handler, tlsConfig *tls.Config) (*manager.Server, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listen for %s: %w", name, err)
	}
	if tlsConfig != nil {
		listener = tls.NewListener(listener, tlsConfig)
	}
	return &manager.Server{Name: name, Listener: listener, ShutdownTimeout: new(time.Second), Server: bounds.LimitServer(&http.Server{
		Handler: handler, ReadTimeout: 10 * time.Second, WriteTimeout: 30 * time.Second, IdleTimeout: 90 * time.Second,
		ErrorLog: log.New(io.Discard, "", 0), // Untrusted clients must not be able to flood the log.
	})}, nil
}

// newSelfSignedTLSConfig returns a TLS configuration with a self-signed certificate. It does not offer HTTP/2, which
// would allow hundreds of concurrent requests on one connection.
func newSelfSignedTLSConfig() (*tls.Config, error) {
	crt, key, err := cert.GenerateSelfSignedCertKey("localhost", []net.IP{{127, 0, 0, 1}}, nil)
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(crt, key)
	return &tls.Config{MinVersion: tls.VersionTLS12, CipherSuites: pki.AEADCipherSuites(), Certificates: []tls.Certificate{pair}}, err
}
