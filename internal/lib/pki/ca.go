package pki

import (
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"
)

// NewCA returns the content of a new CA Secret. The caller must not use it to overwrite the CA of a bootstrapped
// cluster, because running members trust only the old CA until they restart.
func NewCA(p Plan, kind Kind, now time.Time) (Content, error) {
	if !kind.IsCA() {
		return nil, fmt.Errorf("create a CA: %s is not a CA", kind)
	}
	certPEM, keyPEM, err := createCertificate(&x509.Certificate{
		Subject:               pkix.Name{CommonName: kind.SecretName(p.Cluster)},
		NotBefore:             now.Add(-Backdate),
		NotAfter:              now.Add(CAValidity),
		IsCA:                  true,
		BasicConstraintsValid: true,
		MaxPathLenZero:        true, // signs leaves, never another CA
		KeyUsage:              x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
	}, nil)
	if err != nil {
		return nil, fmt.Errorf("create %s: %w", kind.SecretName(p.Cluster), err)
	}
	return Content{KeyCert: certPEM, KeyPrivateKey: keyPEM, KeyBundle: slices.Clone(certPEM)}, nil
}

// signingCA is a parsed CA Secret that can sign. keyPair is the signer, and bundle holds all trusted CAs in PEM,
// including the signer.
type signingCA struct {
	keyPair
	bundle []byte
}

// parseCA parses a CA Secret. It returns an error if the CA cannot sign.
func parseCA(c Content, now time.Time) (*signingCA, error) {
	if err := c.requirePEM(KeyCert, KeyPrivateKey, KeyBundle); err != nil {
		return nil, err
	}
	pair, err := c.parseKeyPair(KeyCert, KeyPrivateKey)
	if err != nil {
		return nil, err
	}
	if err := checkMaySign(pair.cert); err != nil {
		return nil, fmt.Errorf("%s: %w", KeyCert, err)
	}
	if now.Before(pair.cert.NotBefore) { // the clock was ahead when the CA was created
		return nil, errors.New(notYetValidMessage(KeyCert, pair.cert.NotBefore))
	}
	if now.After(pair.cert.NotAfter) {
		return nil, errors.New(expiredMessage(KeyCert, pair.cert.NotAfter))
	}
	trusted, err := c.parseCertificates(KeyBundle)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(trusted, pair.cert.Equal) {
		return nil, errors.New(KeyBundle + ": does not contain the CA in " + KeyCert)
	}
	return &signingCA{keyPair: pair, bundle: c[KeyBundle]}, nil
}

// checkMaySign applies the rules of x509.Certificate.CheckSignatureFrom, by which etcd accepts a CA. The key usage is
// optional, and a certificate from before X.509 version 3 has no extensions at all.
func checkMaySign(cert *x509.Certificate) error {
	switch {
	case cert.Version >= 3 && !cert.IsCA:
		return errors.New("is not a CA: it lacks the basic constraint CA:TRUE")
	case cert.KeyUsage != 0 && cert.KeyUsage&x509.KeyUsageCertSign == 0:
		return errors.New("is not a CA: its key usage lacks keyCertSign")
	}
	return nil
}

// fingerprint returns the SHA-256 of a certificate in hexadecimal.
func fingerprint(cert *x509.Certificate) string {
	sum := sha256.Sum256(cert.Raw)
	return hex.EncodeToString(sum[:])
}
