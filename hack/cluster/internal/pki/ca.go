package pki

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"math/big"
	"net"
	"net/netip"
	"os"
	"time"
)

const validity = 10 * 365 * 24 * time.Hour

// CA is a self-signed certificate authority.
type CA struct {
	CertPEM []byte
	cert    *x509.Certificate
	key     *ecdsa.PrivateKey
}

// Request holds the subject and the alternative names of a certificate.
type Request struct {
	CommonName string
	Groups     []string
	DNSNames   []string
	Addresses  []netip.Addr
}

// LoadOrCreateCA loads the CA from path.crt and path.key. If path.crt cannot be read, it creates a CA with the given
// common name.
func LoadOrCreateCA(path, name string) (*CA, error) {
	if certPEM, err := os.ReadFile(path + ".crt"); err == nil {
		return loadCA(path, certPEM)
	}
	key, err := newKey()
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		SerialNumber: newSerialNumber(), Subject: pkix.Name{CommonName: name},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(validity),
		KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature | x509.KeyUsageCRLSign, IsCA: true, BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, fmt.Errorf("make authority %s: %w", name, err)
	}
	certPEM := encodePEM("CERTIFICATE", der)
	if err := writeKeyPair(path, certPEM, key); err != nil {
		return nil, err
	}
	return loadCA(path, certPEM)
}

func loadCA(path string, certPEM []byte) (*CA, error) {
	cert, err := parseCertificate(certPEM)
	if err != nil {
		return nil, fmt.Errorf("%s.crt: %w", path, err)
	}
	key, err := readKey(path + ".key")
	if err != nil {
		return nil, err
	}
	return &CA{CertPEM: certPEM, cert: cert, key: key}, nil
}

// Issue creates path.crt and path.key, unless the certificate exists. The certificate is valid for client and server
// authentication.
func (a *CA) Issue(path string, r Request) error {
	if _, err := os.Stat(path + ".crt"); err == nil {
		return nil
	}
	key, err := newKey()
	if err != nil {
		return err
	}
	template := &x509.Certificate{
		SerialNumber: newSerialNumber(), Subject: pkix.Name{CommonName: r.CommonName, Organization: r.Groups},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(validity - 24*time.Hour),
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth},
		DNSNames:    r.DNSNames, IPAddresses: toNetIPs(r.Addresses),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, key.Public(), a.key)
	if err != nil {
		return fmt.Errorf("issue a certificate for %s: %w", r.CommonName, err)
	}
	return writeKeyPair(path, encodePEM("CERTIFICATE", der), key)
}

func newKey() (*ecdsa.PrivateKey, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make a key: %w", err)
	}
	return key, nil
}

func newSerialNumber() *big.Int { return new(big.Int).SetBytes([]byte(rand.Text())[:16]) }

func toNetIPs(addrs []netip.Addr) []net.IP {
	out := make([]net.IP, len(addrs))
	for i, a := range addrs {
		out[i] = a.AsSlice()
	}
	return out
}
