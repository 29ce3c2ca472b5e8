package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	dialTimeout = 5 * time.Second
	callTimeout = 10 * time.Second
)

// target holds the endpoints of a cluster and the location of its client credentials.
type target struct {
	endpoints string
	tlsDir    string
	// user and password are empty unless the client logs in.
	user, password string
}

// connect returns a new client for the cluster. The caller must close it.
func (t target) connect() (*clientv3.Client, error) {
	if t.endpoints == "" {
		return nil, errors.New("no endpoints given")
	}
	config, err := t.loadTLSConfig()
	if err != nil {
		return nil, err
	}
	c, err := clientv3.New(clientv3.Config{
		Endpoints:   strings.Split(t.endpoints, ","),
		TLS:         config,
		Username:    t.user,
		Password:    t.password,
		DialTimeout: dialTimeout,
		Logger:      zap.NewNop(),
	})
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", t.endpoints, err)
	}
	return c, nil
}

// withClient runs call with a new client and a timeout of callTimeout.
func (t target) withClient(ctx context.Context, call func(context.Context, *clientv3.Client) error) error {
	c, err := t.connect()
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return call(ctx, c)
}

func (t target) loadTLSConfig() (*tls.Config, error) {
	if t.tlsDir == "" {
		return nil, nil
	}
	pair, err := tls.LoadX509KeyPair(filepath.Join(t.tlsDir, "tls.crt"), filepath.Join(t.tlsDir, "tls.key"))
	if err != nil {
		return nil, fmt.Errorf("client certificate: %w", err)
	}
	bundle, err := os.ReadFile(filepath.Join(t.tlsDir, "ca.crt"))
	if err != nil {
		return nil, fmt.Errorf("CA certificate: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(bundle) {
		return nil, fmt.Errorf("%s/ca.crt holds no certificate", t.tlsDir)
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{pair}, RootCAs: roots}, nil
}
