package plugin

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"

	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// endpointOptions name an etcd of which a person has the addresses and the certificate. A password is never an argument:
// others on the machine could read it.
type endpointOptions struct {
	endpoints                             []string
	cacert, cert, key, user, passwordFile string
}

func (f *endpointOptions) addFlags(flags *pflag.FlagSet) {
	flags.StringSliceVar(&f.endpoints, "endpoints", nil, "client URLs of any etcd cluster, such as https://10.0.0.5:2379")
	flags.StringVar(&f.cacert, "cacert", "", "with --endpoints: CA bundle file to verify the server certificates")
	flags.StringVar(&f.cert, "cert", "", "with --endpoints: client certificate file")
	flags.StringVar(&f.key, "key", "", "with --endpoints: client key file")
	flags.StringVar(&f.user, "user", "", "with --endpoints: etcd user name; prompts for the password")
	flags.StringVar(&f.passwordFile, "password-file", "", "with --user: file with the password")
}

func (f *endpointOptions) isSet() bool {
	return f.cacert != "" || f.cert != "" || f.key != "" || f.user != "" || f.passwordFile != ""
}

func (k *kube) endpointsPlace(ctx context.Context, options uiOptions) (explorer.Place, error) {
	f := options.files
	var err error
	if f.endpoints, err = f.urls(); err != nil {
		return explorer.Place{}, err
	}
	target := keyspace.Target{Endpoints: f.endpoints, Username: f.user}
	if target.TLS, err = f.tls(); err != nil {
		return explorer.Place{}, err
	}
	if target.Password, err = k.password(ctx, f); err != nil {
		return explorer.Place{}, err
	}
	return explorer.Place{
		Target: options.target("etcd", strings.Join(f.endpoints, ", ")),
		Connect: func(ctx context.Context) (*keyspace.Client, error) {
			client, err := keyspace.Open(ctx, target)
			if errors.Is(err, keyspace.ErrCertificate) {
				err = fmt.Errorf("%w. Run this command again with --cert and --key for a certificate signed by a CA that etcd trusts", err)
			}
			return client, err
		},
	}, nil
}

// urls are the endpoints as the page and clientv3 need them. etcdctl takes them without a scheme, and so do people.
func (f *endpointOptions) urls() ([]string, error) {
	scheme := "http://"
	if f.cacert != "" || f.cert != "" {
		scheme = "https://"
	}
	urls := make([]string, len(f.endpoints))
	for i, endpoint := range f.endpoints {
		if !strings.Contains(endpoint, "://") {
			endpoint = scheme + endpoint
		}
		at, err := url.Parse(endpoint)
		if err != nil || at.Host == "" || at.Scheme != "http" && at.Scheme != "https" {
			return nil, badUsage("the endpoint %q is not a valid URL, such as https://10.0.0.5:2379", f.endpoints[i])
		}
		urls[i] = endpoint
	}
	return urls, nil
}

// tls is nil for plain text.
func (f *endpointOptions) tls() (*tls.Config, error) {
	if !strings.HasPrefix(f.endpoints[0], "https://") {
		if f.cacert != "" || f.cert != "" {
			return nil, badUsage("--cacert and --cert require https:// endpoints")
		}
		return nil, nil
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if f.cacert != "" {
		text, err := os.ReadFile(f.cacert)
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(text) {
			return nil, fmt.Errorf("%s contains no PEM certificate", f.cacert)
		}
	}
	if (f.cert == "") != (f.key == "") {
		return nil, badUsage("--cert and --key must be specified together")
	}
	if f.cert != "" {
		pair, err := tls.LoadX509KeyPair(f.cert, f.key)
		if err != nil {
			return nil, fmt.Errorf("read the client certificate: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

func (k *kube) password(ctx context.Context, f endpointOptions) (string, error) {
	switch {
	case f.user == "" && f.passwordFile != "":
		return "", badUsage("--password-file requires --user")
	case f.user == "":
		return "", nil
	case f.passwordFile != "":
		text, err := os.ReadFile(f.passwordFile)
		return string(bytes.TrimRight(text, "\r\n")), err
	}
	terminal, ok := k.In.(*os.File)
	if !ok || !term.IsTerminal(int(terminal.Fd())) {
		return "", errors.New("cannot prompt for the password: stdin is not a terminal. Use --password-file")
	}
	fmt.Fprintf(k.ErrOut, "Password for etcd user %s: ", f.user)
	defer fmt.Fprintln(k.ErrOut)
	state, err := term.GetState(int(terminal.Fd()))
	if err != nil {
		return "", err
	}
	defer func() { _ = term.Restore(int(terminal.Fd()), state) }() // after Ctrl-C it would show nothing that is typed
	return typed(ctx, func() (string, error) {
		text, err := term.ReadPassword(int(terminal.Fd()))
		return string(text), err
	})
}
