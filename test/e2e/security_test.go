//go:build e2e

package e2e

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/tier"
)

// TestPlaintextRefused verifies that the client port and the control port reject clients without a certificate from
// the cluster's CA.
func TestPlaintextRefused(t *testing.T) {
	tier.Declare(t, 16*tier.Seconds, tier.Promise)
	t.Parallel()
	c := sharedCluster(t)
	address := c.portForward(c.memberName(0), clientPort)
	trustedTLS := c.clientTLS()
	c.waitForClientAccepted(address, trustedTLS)
	noCertTLS := trustedTLS.Clone()
	noCertTLS.Certificates = nil
	foreignTLS := trustedTLS.Clone()
	foreignTLS.Certificates = []tls.Certificate{newSelfSignedCert(t)}
	for name, config := range map[string]*tls.Config{"plaintext": nil, "no certificate": noCertTLS, "another CA": foreignTLS} {
		if err := c.tryRead(c.portForward(c.memberName(0), clientPort), config); err == nil { // a rejected connection closes the port-forward
			t.Errorf("%s: etcd answered", name)
		}
	}
	c.assertControlPortRejects("no certificate", nil)
	c.assertControlPortRejects("a user's certificate", trustedTLS.Certificates)
	c.assertControlPortRejects("another CA", foreignTLS.Certificates)
	if status := c.controlPortStatus(c.readKeyPair("operator-tls", "control")); status != http.StatusOK {
		t.Errorf("the operator's own certificate gets %d from the control port", status)
	}
}

// rejectionTimeout is how long a client tries before it counts as rejected. etcd clients retry until their deadline.
const rejectionTimeout = 2 * time.Second

// tryRead reads a key within rejectionTimeout.
func (c *cluster) tryRead(address string, config *tls.Config) error {
	c.t.Helper()
	client := c.dialWith(address, config)
	ctx, cancel := context.WithTimeout(context.Background(), rejectionTimeout)
	defer cancel()
	_, err := client.Get(ctx, "any")
	return err
}

// waitForClientAccepted waits until a read with the TLS configuration succeeds.
func (c *cluster) waitForClientAccepted(address string, config *tls.Config) {
	c.t.Helper()
	eventually(c.t, shortTimeout, "the users' certificate is accepted", func(context.Context) error { return c.tryRead(address, config) })
}

func (c *cluster) assertControlPortRejects(name string, certificates []tls.Certificate) {
	c.t.Helper()
	if status := c.controlPortStatus(certificates); status == http.StatusOK {
		c.t.Errorf("%s: the control port answered", name)
	}
}

// controlPortStatus requests the report of member 0's agent and returns the HTTP status, or zero if the connection failed.
func (c *cluster) controlPortStatus(certificates []tls.Certificate) int {
	c.t.Helper()
	address := c.portForward(c.memberName(0), controlPort)
	config := &tls.Config{Certificates: certificates, InsecureSkipVerify: true} //nolint:gosec // only client authentication is tested
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: config}, Timeout: callTimeout}
	defer client.CloseIdleConnections()
	resp, err := client.Get("https://" + address + "/v1/report")
	if err != nil {
		return 0
	}
	defer resp.Body.Close()
	return resp.StatusCode
}

// readKeyPair reads a certificate and its key out of one of the cluster's Secrets.
func (c *cluster) readKeyPair(secret, name string) []tls.Certificate {
	c.t.Helper()
	s := &corev1.Secret{}
	c.read(c.name+"-"+secret, s)
	pair, err := tls.X509KeyPair(s.Data[name+".crt"], s.Data[name+".key"])
	if err != nil {
		c.t.Fatalf("Secret %s: %v", s.Name, err)
	}
	return []tls.Certificate{pair}
}

// newSelfSignedCert returns a self-signed client certificate.
func newSelfSignedCert(t *testing.T) tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "root"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	raw, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{raw}, PrivateKey: key}
}

// readProbe returns the body of a path on a member's plaintext probe port, or an error unless the status is 200.
func readProbe(ns *namespace, pod, path string) (string, error) {
	ns.t.Helper()
	return readPlaintext(ns, pod, probePort, path)
}

// readPlaintext is readProbe for any port.
func readPlaintext(ns *namespace, pod string, port int, path string) (string, error) {
	ns.t.Helper()
	client := &http.Client{Timeout: callTimeout}
	defer client.CloseIdleConnections()
	resp, err := client.Get("http://" + ns.portForward(pod, port) + path)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if resp.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s of %s answers %d: %s", path, pod, resp.StatusCode, body)
	}
	return string(body), err
}
