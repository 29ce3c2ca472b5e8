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

// inPod is how the explorer for many people is reached.
type inPod struct {
	hosts          []string
	listen, health string
	tls            string
	plain          bool
	registryWrites bool
}

// shared shows the keys of EtcdClusters to whom Kubernetes allows it.
func shared(flags *flag.FlagSet) func(context.Context, io.Writer, *slog.Logger) error {
	var pod inPod
	flags.Func("host", "host name that browsers use to reach the explorer; may be repeated", func(name string) error {
		pod.hosts = append(pod.hosts, name)
		return nil
	})
	flags.StringVar(&pod.listen, "listen", ":8443", "address to listen on")
	flags.StringVar(&pod.health, "health", ":8081", "address to serve /healthz on, for the kubelet")
	flags.StringVar(&pod.tls, "tls", "", "directory with tls.crt and tls.key, reloaded when they change; if unset, a self-signed certificate is used")
	flags.BoolVar(&pod.plain, "plain", false, "listen without TLS: use only behind a proxy that terminates TLS in the same pod")
	flags.BoolVar(&pod.registryWrites, "allow-registry-writes", false, "allow changes to keys that a Kubernetes API server manages; they bypass its admission and validation")
	return pod.serve
}

func (p *inPod) serve(ctx context.Context, _ io.Writer, log *slog.Logger) error {
	if len(p.hosts) == 0 {
		return errors.New("--host is missing: specify the host name that browsers use to reach the explorer")
	}
	config, err := rest.InClusterConfig()
	if err != nil {
		return err
	}
	config.QPS = -1 // the API server has its own bounds, and people wait for this
	kubernetes, err := newClient(config)
	if err != nil {
		return err
	}
	listener, err := p.listener()
	if err != nil {
		return err
	}
	health, err := net.Listen("tcp", p.health)
	if err != nil {
		return err
	}
	go func() {
		_ = bounds.Server(&http.Server{ReadHeaderTimeout: time.Second, Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})}).Serve(health)
	}()
	door := shareddoor.NewDoor(kubernetes)
	server := &explorer.Server{Authenticate: door.Authenticate, Unauthenticated: http.HandlerFunc(door.SignIn), Shared: true, AllowRegistryWrites: p.registryWrites, Log: log,
		IsHost: func(name string) bool { return slices.Contains(p.hosts, name) }}
	log.Info("the explorer is listening", "address", p.listen, "hosts", p.hosts)
	return server.Serve(ctx, listener)
}

func newClient(config *rest.Config) (client.Client, error) {
	known := runtime.NewScheme()
	if err := errors.Join(scheme.AddToScheme(known), v1alpha1.AddToScheme(known)); err != nil {
		return nil, err
	}
	return client.New(config, client.Options{Scheme: known})
}

func (p *inPod) listener() (net.Listener, error) {
	listener, err := net.Listen("tcp", p.listen)
	if err != nil || p.plain {
		return listener, err
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if p.tls != "" {
		config.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return pki.ReadMounted(filepath.Join(p.tls, "tls.crt"), filepath.Join(p.tls, "tls.key"))
		}
		_, err = config.GetCertificate(nil)
		return tls.NewListener(listener, config), err
	}
	crt, key, err := cert.GenerateSelfSignedCertKey(p.hosts[0], nil, p.hosts[1:])
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(crt, key)
	config.Certificates = []tls.Certificate{pair}
	return tls.NewListener(listener, config), err
}
