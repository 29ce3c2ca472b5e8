package main

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/pki"
)

// signer reads the key that signs manifests; nil where none shall.
func (o *options) signer() (ed25519.PrivateKey, error) {
	if o.signing == "" {
		if uid := os.Getenv("JOB_UID"); uid != "" {
			return backupformat.JobKey(uid), nil
		}
		return nil, nil
	}
	text, err := os.ReadFile(filepath.Join(o.signing, "private-key"))
	if err != nil {
		return nil, backupformat.BadKey.Errorf("read the signing key: %w: fix the Secret that signing.secretName names", err)
	}
	key, err := backupformat.ParsePrivateKey(text)
	if err != nil {
		return nil, backupformat.BadKey.Errorf("%w. Put it under private-key in the Secret that signing.secretName names", err)
	}
	return key, nil
}

// keys reads the keys of age, where a directory is given. A backup that is to
// be encrypted needs recipients: without, it would go in the clear.
func (o *options) keys(encrypt bool) (r stream.Recipients, ids stream.Identities, err error) {
	if o.age == "" {
		return r, ids, nil
	}
	text, err := os.ReadFile(filepath.Join(o.age, "recipients"))
	switch {
	case encrypt && err != nil:
		return r, ids, badAgeKey("recipients", err)
	case encrypt:
		if r, err = stream.ParseRecipients(text); err != nil {
			return r, ids, badAgeKey("recipients", err)
		}
	}
	text, err = os.ReadFile(filepath.Join(o.age, "identities"))
	if errors.Is(err, fs.ErrNotExist) {
		return r, ids, nil
	}
	if err != nil {
		return r, ids, badAgeKey("identities", err)
	}
	if ids, err = stream.ParseIdentities(text); err != nil {
		return r, ids, badAgeKey("identities", err)
	}
	return r, ids, nil
}

// badAgeKey says where a person finds the key: the Job does not know the Secret's name.
func badAgeKey(key string, err error) error {
	return backupformat.BadKey.Errorf("%w. Fix the key %s in the Secret that encryption.secretName names", err, key)
}

// target says how etcd is spoken to.
func (o *options) target() (etcdclient.Target, error) {
	t := etcdclient.Target{Endpoints: o.endpoints, ServerName: o.serverName}
	if o.tls == "" {
		return t, nil
	}
	authority, err := os.ReadFile(filepath.Join(o.tls, "client-ca.crt"))
	if err != nil {
		return t, fmt.Errorf("read etcd's certificates: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(authority) {
		return t, errors.New("read etcd's certificates: client-ca.crt contains no certificate")
	}
	pair, err := pki.ReadMounted(filepath.Join(o.tls, "client.crt"), filepath.Join(o.tls, "client.key"))
	if err != nil {
		return t, fmt.Errorf("read etcd's certificates: %w", err)
	}
	t.TLS = &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: pool, Certificates: []tls.Certificate{*pair}}
	return t, nil
}

// controlTLS reads what the agents' control port asks for.
func controlTLS(dir string) (*tls.Config, error) {
	pair, err := pki.ReadMounted(filepath.Join(dir, "restore.crt"), filepath.Join(dir, "restore.key"))
	if err != nil {
		return nil, fmt.Errorf("read the certificate for the control port: %w", err)
	}
	bundle, err := os.ReadFile(filepath.Join(dir, "control-ca.crt"))
	if err != nil {
		return nil, fmt.Errorf("read the CA certificate of the control port: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(bundle) {
		return nil, fmt.Errorf("control-ca.crt contains no certificate")
	}
	return &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{*pair}, RootCAs: roots}, nil
}
