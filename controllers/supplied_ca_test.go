//go:build envtest

package controllers

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"maps"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/plan/action"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// TestSuppliedCAIsKept verifies that a new cluster uses a CA that etcd accepts, and otherwise stops and says why. The
// content of the Secret never changes.
func TestSuppliedCAIsKept(t *testing.T) {
	t.Parallel()
	withKey := func(key string, value []byte) pki.Content {
		ca := newSuppliedCA(t, nil)
		ca[key] = value
		return ca
	}
	for name, test := range map[string]struct {
		ca        pki.Content
		wantCause string
	}{
		"no key usage":    {newSuppliedCA(t, nil), ""},
		"other key usage": {newSuppliedCA(t, func(c *x509.Certificate) { c.KeyUsage = x509.KeyUsageDigitalSignature }), "lacks keyCertSign"},
		"not a CA":        {newSuppliedCA(t, func(c *x509.Certificate) { c.IsCA = false }), "CA:TRUE"},
		"expired":         {newSuppliedCA(t, func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) }), "expired at"},
		"no bundle":       {withKey(pki.KeyBundle, nil), "ca.crt is missing"},
		"wrong key":       {withKey(pki.KeyPrivateKey, newSuppliedCA(t, nil)[pki.KeyPrivateKey]), "does not match"},
		"passphrase":      {withKey(pki.KeyPrivateKey, pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY"})), "has a passphrase"},
		"too large":       {withKey("notes", make([]byte, bounds.MaxSecretBytes)), "larger than"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := &clusterFixture{t: t, testOperator: newTestOperator("system/a"), cluster: createCluster(t, func(*v1alpha1.EtcdCluster) {})}
			secret := &corev1.Secret{Type: corev1.SecretTypeTLS, Data: maps.Clone(test.ca)}
			secret.Namespace, secret.Name, secret.Labels = f.cluster.Namespace, "demo-client-ca", builders.Labels("demo")
			create(t, secret)

			conditions := f.settle(t, f.cluster).Status.Conditions
			if test.wantCause != "" {
				wantCondition(t, conditions, v1alpha1.ConditionStalled, metav1.ConditionTrue, "CertificateAuthorityUnusable", secret.Name, test.wantCause)
				wantCondition(t, conditions, v1alpha1.ConditionCertificatesValid, metav1.ConditionFalse, "CertificateAuthorityUnusable", test.wantCause)
				f.mustRunAction(action.IssueCertificates{Secrets: []string{secret.Name}}) // It was decided before the Secret existed.
			}
			if !maps.EqualFunc(f.secretData(pki.ClientCA), test.ca, bytes.Equal) {
				t.Fatal("the supplied CA was changed")
			}

			if test.wantCause != "" {
				get(t, keyIn(f.cluster, secret.Name), secret)
				secret.Data = newSuppliedCA(t, nil)
				update(t, secret)
				f.Observer.Secrets.Forget(keyIn(f.cluster, secret.Name))
				f.settle(t, f.cluster)
			}
			wantSignedBy(t, f.secretData(pki.ClientTLS), secret.Data)
		})
	}
}

// newSuppliedCA returns a CA as `openssl req -x509` makes it: without a key usage. change may be nil.
func newSuppliedCA(t *testing.T, change func(*x509.Certificate)) pki.Content {
	t.Helper()
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "old-ca"}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0),
		IsCA: true, BasicConstraintsValid: true,
	}
	if change != nil {
		change(template)
	}

	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	certDER, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}

	cert := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certDER})
	return pki.Content{pki.KeyCert: cert, pki.KeyBundle: cert, pki.KeyPrivateKey: pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER})}
}

// wantSignedBy verifies a client certificate as etcd does.
func wantSignedBy(t *testing.T, leaf, ca pki.Content) {
	t.Helper()
	config, err := pki.UserTLS(leaf)
	if err != nil {
		t.Fatal(err)
	}
	options := x509.VerifyOptions{Roots: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
	options.Roots.AppendCertsFromPEM(ca[pki.KeyCert])
	if _, err := config.Certificates[0].Leaf.Verify(options); err != nil {
		t.Errorf("the supplied CA does not verify the clients' certificate: %v", err)
	}
}
