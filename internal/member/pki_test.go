package member

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// testCA is a certificate authority for tests.
type testCA struct {
	t    *testing.T
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
	// remaining is the time until its new certificates expire. Zero means an hour.
	remaining time.Duration
}

func newTestCA(t *testing.T, name string) testCA {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	must(t, err)
	cert, err := x509.ParseCertificate(der)
	must(t, err)
	return testCA{t: t, cert: cert, key: key}
}

// issueCert returns a PEM certificate and key that are valid for both client and server authentication.
func (ca testCA) issueCert(name string, ips ...net.IP) (certPEM, keyPEM []byte) {
	ca.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(ca.t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(time.Now().UnixNano()), Subject: pkix.Name{CommonName: name},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(cmp.Or(ca.remaining, time.Hour)),
		IPAddresses: ips, DNSNames: []string{name}, KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, ca.cert, &key.PublicKey, ca.key)
	must(ca.t, err)
	rawKey, err := x509.MarshalPKCS8PrivateKey(key)
	must(ca.t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: rawKey})
}

func (ca testCA) pem() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.cert.Raw})
}

// clientTLS returns a TLS configuration for a client with the given common name.
func (ca testCA) clientTLS(name string, ips ...net.IP) *tls.Config {
	ca.t.Helper()
	certPEM, keyPEM := ca.issueCert(name, ips...)
	pair, err := tls.X509KeyPair(certPEM, keyPEM)
	must(ca.t, err)
	roots := x509.NewCertPool()
	roots.AddCert(ca.cert)
	return &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: roots, MinVersion: tls.VersionTLS12}
}

// clusterCAs holds the three CAs of a cluster.
type clusterCAs struct{ peer, client, control testCA }

func newClusterCAs(t *testing.T) clusterCAs {
	return clusterCAs{newTestCA(t, "peers"), newTestCA(t, "clients"), newTestCA(t, "control")}
}

// writeSecret writes the files of a pod's mounted Secret and returns their directory.
func (cas clusterCAs) writeSecret(t *testing.T, host string) string {
	t.Helper()
	dir := t.TempDir()
	write := func(name string, content []byte) { must(t, os.WriteFile(filepath.Join(dir, name), content, 0o600)) }
	for name, ca := range map[string]testCA{"peer": cas.peer, "server": cas.client, "control": cas.control} {
		certPEM, keyPEM := ca.issueCert(name, net.ParseIP(host))
		write(name+".crt", certPEM)
		write(name+".key", keyPEM)
	}
	write("peer-ca.crt", cas.peer.pem())
	write("client-ca.crt", cas.client.pem())
	write("control-ca.crt", cas.control.pem())
	write("token.key", cas.control.pem()) // any bytes that the members share
	return dir
}

func (cas clusterCAs) operatorTLS() *tls.Config {
	return cas.control.clientTLS(memberapi.OperatorCommonName)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
