package main

import (
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// noPort is the address that turns a port off.
const noPort = "0"

// openPorts serves probes and metrics. The manager's own servers have no bounds: any pod could fill the operator's memory through them.
func openPorts(mgr manager.Manager, o *options) error {
	probes := http.NewServeMux()
	for _, path := range []string{"GET /healthz", "GET /readyz"} {
		probes.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "ok") })
	}
	if err := openPort(mgr, "probes", o.probeAddress, probes, nil); err != nil {
		return err
	}
	handler := promhttp.HandlerFor(metrics.Registry, promhttp.HandlerOpts{})
	var secure *tls.Config
	if o.metricsSecure {
		allowed, err := newCollectors(mgr.GetConfig())
		if err != nil {
			return err
		}
		if secure, err = selfSigned(); err != nil {
			return fmt.Errorf("create a certificate for the metrics: %w", err)
		}
		handler = allowed.only(handler)
	}
	routes := http.NewServeMux()
	routes.Handle("GET "+metricsPath, handler)
	return openPort(mgr, "metrics", o.metricsAddress, routes, secure)
}

func openPort(mgr manager.Manager, name, address string, handler http.Handler, secure *tls.Config) error {
	if address == noPort {
		return nil
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return fmt.Errorf("listen for %s: %w", name, err)
	}
	if secure != nil {
		listener = tls.NewListener(listener, secure)
	}
	return mgr.Add(&manager.Server{Name: name, Listener: listener, ShutdownTimeout: new(time.Second), Server: bounds.Server(&http.Server{
		Handler: handler, ReadTimeout: 10 * time.Second, WriteTimeout: 30 * time.Second, IdleTimeout: 90 * time.Second,
		ErrorLog: log.New(io.Discard, "", 0), // strangers must not fill the log
	})})
}

// selfSigned offers no HTTP/2, where one connection could bring hundreds of requests.
func selfSigned() (*tls.Config, error) {
	crt, key, err := cert.GenerateSelfSignedCertKey("localhost", []net.IP{{127, 0, 0, 1}}, nil)
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(crt, key)
	return &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{pair}}, err
}
