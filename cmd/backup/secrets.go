package main

import (
	"cmp"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/usertext"
)

// loadSigningKey returns the key that signs manifests: that of the store, or else a key derived from the Job's UID.
// It returns nil if neither is set.
func (o *operation) loadSigningKey() (ed25519.PrivateKey, error) {
	if o.Paths.Signing == "" {
		if uid := os.Getenv("JOB_UID"); uid != "" {
			return backupformat.JobKey(uid), nil
		}
		return nil, nil
	}
	text, err := usertext.ReadFile(filepath.Join(o.Paths.Signing, backupformat.KeyPrivateKey))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, backupformat.BadKey.Errorf("the Secret that signing.secretName names does not exist, or lacks the key private-key")
	} else if err != nil {
		return nil, backupformat.BadKey.Errorf("the Secret that signing.secretName names cannot be read (%w)", err)
	}
	key, err := backupformat.ParsePrivateKey(text)
	if err != nil {
		return nil, backupformat.BadKey.Errorf("the key private-key in the Secret that signing.secretName names is invalid: %w", err)
	}
	return key, nil
}

// loadTrustedKeys returns the public keys in the request and in the signing Secret. With that Secret, it is an error if there is none, because
// every backup would then be accepted.
func (o *operation) loadTrustedKeys() (keys []ed25519.PublicKey, _ error) {
	for _, text := range o.Store.TrustedPublicKeys {
		parsed, err := backupformat.ParsePublicKeys([]byte(text))
		if err != nil {
			return nil, backupformat.BadKey.Errorf("the field spec.trustedPublicKeys of the EtcdBackupStore is invalid: %w", err)
		}
		keys = append(keys, parsed...)
	}
	if o.Paths.Signing == "" {
		return keys, nil
	}
	if text, err := usertext.ReadFile(filepath.Join(o.Paths.Signing, backupformat.KeyPublicKeys)); err == nil && len(text) > 0 {
		former, err := backupformat.ParsePublicKeys(text)
		if err != nil {
			return nil, backupformat.BadKey.Errorf("the key public-keys in the Secret that signing.secretName names is invalid: %w", err)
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

// newReader returns a reader that requires the protection of the store. With an error, it lacks keys, and must only list backups.
func (o *operation) newReader(st job.Store, s backupformat.Selection) (job.Reader, error) {
	_, identities, identitiesErr := o.loadAgeKeys(false)
	trusted, err := o.loadTrustedKeys()
	if s.AllowUnprotected && !s.VerifyArchive { // The signing key may be lost.
		err = nil
	}
	return job.Reader{
		Store: st, Trust: job.Trust{Encrypted: o.Paths.Age != "", SignedBy: trusted},
		Identities: identities, OfflineIdentities: o.Store.OfflineIdentities, ScratchDir: o.Paths.Scratch,
	}, cmp.Or(identitiesErr, err)
}

// loadAgeKeys reads the age keys if the store has them. If encrypt is true, recipients are required, because the backup
// would otherwise be stored unencrypted.
func (o *operation) loadAgeKeys(encrypt bool) (recipients stream.Recipients, identities stream.Identities, err error) {
	if o.Paths.Age == "" {
		return recipients, identities, nil
	}
	text, err := usertext.ReadFile(filepath.Join(o.Paths.Age, backupformat.KeyRecipients))
	switch {
	case encrypt && err != nil:
		return recipients, identities, invalidAgeKeyError("recipients", err)
	case encrypt:
		if recipients, err = stream.ParseRecipients(text); err != nil {
			return recipients, identities, invalidAgeKeyError("recipients", err)
		}
	}
	text, err = usertext.ReadFile(filepath.Join(o.Paths.Age, backupformat.KeyIdentities))
	if errors.Is(err, fs.ErrNotExist) {
		return recipients, identities, nil
	}
	if err != nil {
		return recipients, identities, invalidAgeKeyError("identities", err)
	}
	if identities, err = stream.ParseIdentities(text); err != nil {
		return recipients, identities, invalidAgeKeyError("identities", err)
	}
	if encrypt && o.Store.OfflineIdentities && !identities.Match(recipients.PublicKeys()) { // The Secret has only those of older backups.
		identities = stream.Identities{}
	}
	return recipients, identities, nil
}

// invalidAgeKeyError points the user to the spec field that names the Secret, because the Job does not know the
// Secret's name.
func invalidAgeKeyError(key string, err error) error {
	return backupformat.BadKey.Errorf("the key %s in the Secret that encryption.secretName names cannot be used: %w", key, err)
}

// etcdTarget returns the endpoints and the TLS configuration for connecting to etcd.
func (o *operation) etcdTarget() (etcdclient.Target, error) {
	t := etcdclient.Target{Endpoints: o.Source.Endpoints}
	caPEM, err := os.ReadFile(filepath.Join(o.Paths.Source, "client-ca.crt"))
	if err != nil {
		return t, fmt.Errorf("read etcd's certificates: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(caPEM) {
		return t, errors.New("read etcd's certificates: client-ca.crt contains no certificate")
	}
	pair, err := pki.ReadMounted(filepath.Join(o.Paths.Source, "client.crt"), filepath.Join(o.Paths.Source, "client.key"))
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
