package main

import (
	"context"
	"crypto/tls"
	"errors"
	"flag"
	"io"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
	shareddoor "github.com/quorate/quorate/internal/explorer/shared"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/pki"
)

// sharedOptions holds the flags of the shared mode.
type sharedOptions struct {
	hosts                        []string
	listenAddress, healthAddress string
	tlsDir                       string
	plainHTTP                    bool
	allowRegistryWrites          bool
}

// setUpShared registers the flags of the shared mode and returns its serve function. This mode shows the keys of
// EtcdClusters to the users that Kubernetes authorizes.
func setUpShared(flags *flag.FlagSet) func(context.Context, io.Writer, *slog.Logger) error {
	var options sharedOptions
	flags.Func("host", "host name that browsers use to reach the explorer; may be repeated", func(name string) error {
		options.hosts = append(options.hosts, name)
		return nil
	})
	flags.StringVar(&options.listenAddress, "listen", ":8443", "address to listen on")
	flags.StringVar(&options.healthAddress, "health", ":8081", "address to serve /healthz on, for the kubelet")
	flags.StringVar(&options.tlsDir, "tls", "", "directory with tls.crt and tls.key, reloaded when they change; if unset, a self-signed certificate is used")
	flags.BoolVar(&options.plainHTTP, "plain", false, "listen without TLS: use only behind a proxy that terminates TLS in the same pod")
	flags.BoolVar(&options.allowRegistryWrites, "allow-registry-writes", false,
		"allow changes to keys that a Kubernetes API server manages; they bypass its admission and validation")
	return options.serve
}

func (o *sharedOptions) serve(ctx context.Context, _ io.Writer, log *slog.Logger) error {
	if len(o.hosts) == 0 {
		return errors.New("--host is missing: specify the host name that browsers use to reach the explorer")
	}
	config, err := rest.InClusterConfig()
	if err != nil {
		return err
	}
	config.QPS = -1 // No client-side rate limit: users wait for these requests, and the API server has its own limits.
	config.Wrap(bounds.WrapTransport)
	kubeClient, err := newClient(config)
	if err != nil {
		return err
	}
	listener, err := o.newListener()
	if err != nil {
		return err
	}
	healthListener, err := net.Listen("tcp", o.healthAddress)
	if err != nil {
		return err
	}
	go func() {
		alwaysOK := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
		_ = bounds.LimitServer(&http.Server{ReadHeaderTimeout: time.Second, Handler: alwaysOK}).Serve(healthListener)
	}()
	authenticator := shareddoor.NewAuthenticator(kubeClient)
	server := &explorer.Server{Authenticate: authenticator.Authenticate, Unauthenticated: http.HandlerFunc(authenticator.SignIn),
		Shared: true, AllowRegistryWrites: o.allowRegistryWrites, Log: log,
		IsAllowedHost: func(name string) bool { return slices.Contains(o.hosts, name) }}
	log.Info("the explorer is listening", "address", o.listenAddress, "hosts", o.hosts)
	return server.Serve(ctx, listener)
}

func newClient(config *rest.Config) (client.Client, error) {
	clientScheme := runtime.NewScheme()
	if err := errors.Join(scheme.AddToScheme(clientScheme), v1alpha1.AddToScheme(clientScheme)); err != nil {
		return nil, err
	}
	return client.New(config, client.Options{Scheme: clientScheme})
}

func (o *sharedOptions) newListener() (net.Listener, error) {
	listener, err := net.Listen("tcp", o.listenAddress)
	if err != nil || o.plainHTTP {
		return listener, err
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12, CipherSuites: pki.AEADCipherSuites()}
	if o.tlsDir != "" {
		config.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return pki.ReadMounted(filepath.Join(o.tlsDir, "tls.crt"), filepath.Join(o.tlsDir, "tls.key"))
		}
		_, err = config.GetCertificate(nil)
		return tls.NewListener(listener, config), err
	}
	crt, key, err := cert.GenerateSelfSignedCertKey(o.hosts[0], nil, o.hosts[1:])
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(crt, key)
	config.Certificates = []tls.Certificate{pair}
	return tls.NewListener(listener, config), err
}
