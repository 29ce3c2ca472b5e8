package keysource

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/spf13/pflag"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/tlsprobe"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// Options holds the flags that select a running etcd.
type Options struct {
	endpoints         []string
	cacert, cert, key string
	// ReadOnly and Image are the values of --read-only and --image, which AddFlags does not register.
	ReadOnly bool
	Image    string
}

// AddRegistryFlag registers --allow-registry-writes.
func AddRegistryFlag(flags *pflag.FlagSet, value *bool) {
	flags.BoolVar(value, "allow-registry-writes", false, "allow changes to keys owned by a Kubernetes API server; this bypasses its validation")
}

// AddFlags registers the flags for the address and the certificates.
func (o *Options) AddFlags(flags *pflag.FlagSet) {
	flags.StringSliceVar(&o.endpoints, "endpoints", nil, "client URLs of any etcd cluster, such as https://10.0.0.5:2379")
	flags.StringVar(&o.cacert, "cacert", "", "with --endpoints: CA bundle file to verify the server certificates")
	flags.StringVar(&o.cert, "cert", "", "with --endpoints: client certificate file")
	flags.StringVar(&o.key, "key", "", "with --endpoints: client key file")
}

// HasEndpoints reports whether --endpoints is set.
func (o *Options) HasEndpoints() bool { return len(o.endpoints) > 0 }

func (o *Options) hasCertificateFlags() bool {
	return o.cacert != "" || o.cert != "" || o.key != ""
}

// ResolveEndpoints returns the etcd of --endpoints. It needs no kubeconfig.
func (o *Options) ResolveEndpoints(ctx context.Context, sess *session.Session) (explorer.ResolvedTarget, error) {
	external := *o
	var err error
	if external.endpoints, err = external.parseURLs(); err != nil {
		return explorer.ResolvedTarget{}, err
	}
	target := keyspace.Target{Endpoints: external.endpoints, Username: sess.EtcdUser}
	if target.TLS, err = external.loadTLS(); err != nil {
		return explorer.ResolvedTarget{}, err
	}
	if target.Password, err = sess.ReadEtcdPassword(ctx); err != nil {
		return explorer.ResolvedTarget{}, err
	}
	return explorer.ResolvedTarget{
		Target: o.newTarget("etcd", strings.Join(external.endpoints, ", ")),
		Connect: func(ctx context.Context) (*keyspace.Client, error) {
			client, err := keyspace.Open(ctx, target)
			return client, adviseTLSFlags(err)
		},
	}, nil
}

// adviseTLSFlags adds the flags that cure a mistake in the TLS settings. It returns other errors unchanged.
func adviseTLSFlags(err error) error {
	var cure string
	switch {
	case errors.Is(err, tlsprobe.ErrClientCertificate):
		cure = "--cert and --key for a certificate signed by a CA that etcd trusts"
	case errors.Is(err, tlsprobe.ErrServerCertificate):
		cure = "--cacert for the CA that signed it, and with a host in --endpoints that it is valid for"
	case errors.Is(err, tlsprobe.ErrServerSpeaksTLS):
		cure = "https:// and --cacert, and with --cert and --key if etcd requires a client certificate"
	case errors.Is(err, tlsprobe.ErrServerLacksTLS):
		cure = "http://, and without --cacert, --cert and --key"
	default:
		return err
	}
	return fmt.Errorf("%w. Run this command again with %s", err, cure)
}

// parseURLs returns the endpoints as the full URLs that the explorer and clientv3 need. As with etcdctl, the user may
// omit the scheme.
func (o *Options) parseURLs() ([]string, error) {
	scheme := "http://"
	if o.cacert != "" || o.cert != "" {
		scheme = "https://"
	}
	urls := make([]string, len(o.endpoints))
	for i, endpoint := range o.endpoints {
		if !strings.Contains(endpoint, "://") {
			endpoint = scheme + endpoint
		}
		parsed, err := url.Parse(endpoint)
		if err != nil || parsed.Host == "" || parsed.Scheme != "http" && parsed.Scheme != "https" {
			return nil, exit.UsageErrorf("the endpoint %q is not a valid URL, such as https://10.0.0.5:2379", o.endpoints[i])
		}
		urls[i] = endpoint
	}
	return urls, nil
}

// loadTLS reads the certificate files. It returns nil for http:// endpoints.
func (o *Options) loadTLS() (*tls.Config, error) {
	if !strings.HasPrefix(o.endpoints[0], "https://") {
		if o.cacert != "" || o.cert != "" {
			return nil, exit.UsageErrorf("--cacert and --cert require https:// endpoints")
		}
		return nil, nil
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if o.cacert != "" {
		text, err := usertext.ReadFile(o.cacert)
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		if err := usertext.AddCertificates(config.RootCAs, text); err != nil {
			return nil, fmt.Errorf("%s: %w", o.cacert, err)
		}
	}
	if (o.cert == "") != (o.key == "") {
		return nil, exit.UsageErrorf("--cert and --key must be specified together")
	}
	if o.cert != "" {
		pair, err := usertext.ReadKeyPair(o.cert, o.key)
		if err != nil {
			return nil, fmt.Errorf("read the client certificate: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}
