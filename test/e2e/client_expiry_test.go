//go:build e2e

package e2e

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/test/tier"
)

// TestClientCertificateExpiry connects two clients whose certificates then pass their renewal. Only the one that does not load its
// new certificate is reported, and both keep working. The test signs the certificates itself, because the shortest validity is an hour.
func TestClientCertificateExpiry(t *testing.T) {
	tier.Declare(t, 34*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 1)
	secret := &corev1.Secret{}
	c.read(pki.ClientCA.SecretName(c.name), secret)
	ca, err := tls.X509KeyPair(secret.Data[pki.KeyCert], secret.Data[pki.KeyPrivateKey])
	must(t, err)
	const lifetime = 6 * time.Hour // The renewal is two hours before the expiry, and reaches a client within one.
	issue := func(name string, remaining time.Duration) *tls.Certificate {
		public, private, err := ed25519.GenerateKey(nil)
		must(t, err)
		notAfter := time.Now().Add(remaining)
		der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
			Subject: pkix.Name{CommonName: name}, NotBefore: notAfter.Add(-lifetime), NotAfter: notAfter, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		}, ca.Leaf, public, ca.PrivateKey)
		must(t, err)
		return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private}
	}
	address := c.portForward(c.memberName(0), clientPort)
	var reloads atomic.Int32
	var writes []func()
	for _, name := range []string{"reloading", "static"} {
		var current atomic.Pointer[tls.Certificate]
		current.Store(issue(name, time.Hour+20*time.Second))
		config := c.clientTLS()
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			if name == "reloading" {
				reloads.Add(1)
			}
			return current.Load(), nil
		}
		client := c.dialWith(address, config)
		writes = append(writes, func() { c.writeKeysWith(client, name, 1) })
		writes[len(writes)-1]()
		if name == "reloading" {
			current.Store(issue(name, lifetime-time.Minute))
		}
	}

	reported := c.waitForCondition(v1alpha1.ConditionClientCertificateExpiring, metav1.ConditionTrue, string(reason.ClientCertificateNotRenewed),
		"user static at ")
	for _, write := range writes {
		write()
	}
	message := meta.FindStatusCondition(reported.Status.Conditions, v1alpha1.ConditionClientCertificateExpiring).Message
	if strings.Contains(message, "reloading") || reloads.Load() < 2 {
		t.Errorf("after %d handshakes of the client that reloads: %s", reloads.Load(), message)
	}
	must(t, checkReady(reported))
}
