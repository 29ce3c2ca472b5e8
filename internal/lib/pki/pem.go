package pki

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"

	"github.com/quorate/quorate/internal/lib/usertext"
)

const (
	blockCertificate = "CERTIFICATE"
	blockPrivateKey  = "PRIVATE KEY" // PKCS #8: Go, OpenSSL and Java all read it
)

// keyPair is a certificate and its private key.
type keyPair struct {
	cert *x509.Certificate
	key  crypto.Signer
}

// requireKeys returns an error that names every key that is absent or empty.
func (c Content) requireKeys(keys ...string) error {
	var errs []error
	for _, key := range keys {
		if len(c[key]) == 0 {
			errs = append(errs, fmt.Errorf("the key %s is missing", key))
		}
	}
	return errors.Join(errs...)
}

// requirePEM is requireKeys for a Secret that a user may have written. It also refuses the blocks that parseCertificates would skip.
// The copies that members and the operator already use are not checked, so that they keep working while their source is corrected.
func (c Content) requirePEM(keys ...string) error {
	for _, key := range keys {
		if err := usertext.CheckPEM(c[key]); err != nil {
			return fmt.Errorf("%s: %w", key, err)
		}
	}
	return c.requireKeys(keys...)
}

// parseKeyPair parses a certificate and its private key, and checks that they match.
func (c Content) parseKeyPair(certKey, privateKeyKey string) (keyPair, error) {
	if _, err := c.parseCertificates(certKey); err != nil {
		return keyPair{}, err
	}
	if len(c[privateKeyKey]) > maxPrivateKeyBytes {
		return keyPair{}, fmt.Errorf("%s: has %d bytes, and at most %d are taken", privateKeyKey, len(c[privateKeyKey]), maxPrivateKeyBytes)
	}
	parsed, err := tls.X509KeyPair(c[certKey], c[privateKeyKey])
	if err != nil {
		return keyPair{}, fmt.Errorf("%s with %s: %w", certKey, privateKeyKey, err)
	}
	signer, ok := parsed.PrivateKey.(crypto.Signer)
	if !ok {
		return keyPair{}, fmt.Errorf("%s: the key cannot sign", privateKeyKey)
	}
	return keyPair{cert: parsed.Leaf, key: signer}, nil
}

// Key sizes are limited because tenants control the Secrets, and each signature check with a larger key takes seconds.
const (
	maxRSABits         = 8192
	maxPrivateKeyBytes = 16 << 10
)

// parseCertificates parses all certificates in the named entry. It returns an error if there are none.
func (c Content) parseCertificates(name string) ([]*x509.Certificate, error) {
	var certs []*x509.Certificate
	for rest := c[name]; ; {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			break
		}
		if block.Type != blockCertificate {
			return nil, fmt.Errorf("%s: holds a %s beside certificates", name, block.Type)
		}
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if key, ok := cert.PublicKey.(*rsa.PublicKey); ok && key.N.BitLen() > maxRSABits {
			return nil, fmt.Errorf("%s: holds an RSA key of %d bits, and at most %d are taken", name, key.N.BitLen(), maxRSABits)
		}
		certs = append(certs, cert)
	}
	if len(certs) == 0 {
		return nil, fmt.Errorf("%s: holds no certificate", name)
	}
	return certs, nil
}

// parseBundle parses a PEM bundle of CA certificates.
func parseBundle(bundle []byte) ([]*x509.Certificate, error) {
	return Content{KeyBundle: bundle}.parseCertificates(KeyBundle)
}

func encodeCertificates(certs []*x509.Certificate) []byte {
	var out []byte
	for _, c := range certs {
		out = append(out, pem.EncodeToMemory(&pem.Block{Type: blockCertificate, Bytes: c.Raw})...)
	}
	return out
}

// createCertificate generates an ECDSA P-256 key and a certificate for it, both in PEM. If issuer is nil, the
// certificate is self-signed.
func createCertificate(template *x509.Certificate, issuer *keyPair) (certPEM, keyPEM []byte, err error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, fmt.Errorf("generate key: %w", err)
	}
	if issuer == nil {
		issuer = &keyPair{cert: template, key: key}
	}
	// The template has no serial number, so crypto/x509 generates a random one.
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.cert, &key.PublicKey, issuer.key)
	if err != nil {
		return nil, nil, fmt.Errorf("sign certificate: %w", err)
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, nil, fmt.Errorf("encode key: %w", err)
	}
	certPEM = pem.EncodeToMemory(&pem.Block{Type: blockCertificate, Bytes: der})
	keyPEM = pem.EncodeToMemory(&pem.Block{Type: blockPrivateKey, Bytes: keyDER})
	return certPEM, keyPEM, nil
}
