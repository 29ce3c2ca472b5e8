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
	"slices"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/pki"
)

// loadSigningKey returns the key that signs manifests: the key in --signing, or else a key derived from the Job's UID.
// It returns nil if neither is set.
func (o *options) loadSigningKey() (ed25519.PrivateKey, error) {
	if o.signingDir == "" {
		if uid := os.Getenv("JOB_UID"); uid != "" {
			return backupformat.JobKey(uid), nil
		}
		return nil, nil
	}
	text, err := os.ReadFile(filepath.Join(o.signingDir, backupformat.KeyPrivateKey))
	if err != nil {
		return nil, backupformat.BadKey.Errorf("read the signing key: %w: fix the Secret that signing.secretName names", err)
	}
	key, err := backupformat.ParsePrivateKey(text)
	if err != nil {
		return nil, backupformat.BadKey.Errorf("%w. Put it under private-key in the Secret that signing.secretName names", err)
	}
	return key, nil
}

// loadTrustedKeys returns the keys of --signed-by and --signing. With --signing, it is an error if there is none, because
// every backup would then be accepted.
func (o *options) loadTrustedKeys() ([]ed25519.PublicKey, error) {
	keys := slices.Clone(o.trustedKeys)
	if o.signingDir == "" {
		return keys, nil
	}
	if text, err := os.ReadFile(filepath.Join(o.signingDir, backupformat.KeyPublicKeys)); err == nil && len(text) > 0 {
		former, err := backupformat.ParsePublicKeys(text)
		if err != nil {
			return nil, backupformat.BadKey.Errorf("%w. Fix the key public-keys in the Secret that signing.secretName names", err)
		}
		keys = append(keys, former...)
	}
	switch signer, err := o.loadSigningKey(); {
	case err == nil:
		return append(keys, signer.Public().(ed25519.PublicKey)), nil
	case len(keys) == 0:
		return nil, err
	}
	return keys, nil
}

// loadReadKeys returns the age identities, and makes o.selector require the protection of the store.
func (o *options) loadReadKeys() (stream.Identities, error) {
	_, identities, err := o.loadAgeKeys(false)
	s := &o.selector
	if err == nil && (!o.allowUnprotected || s.VerifyArchive) {
		s.StoreTrust.Encrypted = o.ageDir != ""
		s.StoreTrust.SignedBy, err = o.loadTrustedKeys()
	}
	if !o.allowUnprotected {
		s.Encrypted, s.SignedBy = s.StoreTrust.Encrypted, s.StoreTrust.SignedBy
	}
	return identities, err
}

// loadAgeKeys reads the age keys if --age is set. If encrypt is true, recipients are required, because the backup
// would otherwise be stored unencrypted.
func (o *options) loadAgeKeys(encrypt bool) (recipients stream.Recipients, identities stream.Identities, err error) {
	if o.ageDir == "" {
		return recipients, identities, nil
	}
	text, err := os.ReadFile(filepath.Join(o.ageDir, backupformat.KeyRecipients))
	switch {
	case encrypt && err != nil:
		return recipients, identities, invalidAgeKeyError("recipients", err)
	case encrypt:
		if recipients, err = stream.ParseRecipients(text); err != nil {
			return recipients, identities, invalidAgeKeyError("recipients", err)
		}
	}
	text, err = os.ReadFile(filepath.Join(o.ageDir, backupformat.KeyIdentities))
	if errors.Is(err, fs.ErrNotExist) {
		return recipients, identities, nil
	}
	if err != nil {
		return recipients, identities, invalidAgeKeyError("identities", err)
	}
	if identities, err = stream.ParseIdentities(text); err != nil {
		return recipients, identities, invalidAgeKeyError("identities", err)
	}
	return recipients, identities, nil
}

// invalidAgeKeyError points the user to the spec field that names the Secret, because the Job does not know the
// Secret's name.
func invalidAgeKeyError(key string, err error) error {
	return backupformat.BadKey.Errorf("%w. Fix the key %s in the Secret that encryption.secretName names", err, key)
}

// etcdTarget returns the endpoints and the TLS configuration for connecting to etcd.
func (o *options) etcdTarget() (etcdclient.Target, error) {
	t := etcdclient.Target{Endpoints: o.endpoints, ServerName: o.serverName}
	caPEM, err := os.ReadFile(filepath.Join(o.etcdTLSDir, "client-ca.crt"))
	if err != nil {
		return t, fmt.Errorf("read etcd's certificates: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(caPEM) {
		return t, errors.New("read etcd's certificates: client-ca.crt contains no certificate")
	}
	pair, err := pki.ReadMounted(filepath.Join(o.etcdTLSDir, "client.crt"), filepath.Join(o.etcdTLSDir, "client.key"))
	if err != nil {
		return t, fmt.Errorf("read etcd's certificates: %w", err)
	}
	t.TLS = &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: pool, Certificates: []tls.Certificate{*pair}}
	return t, nil
}

// loadControlTLS reads the client certificate and the CA for the agents' control port from dir.
func loadControlTLS(dir, client string) (*tls.Config, error) {
	pair, err := pki.ReadMounted(filepath.Join(dir, client+".crt"), filepath.Join(dir, client+".key"))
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
