//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/test/tier"
)

// newCertManagerObject returns an unstructured cert-manager object, which avoids a dependency on cert-manager's Go module.
func newCertManagerObject(kind, name string, spec map[string]any) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	o.SetGroupVersionKind(schema.GroupVersionKind{Group: "cert-manager.io", Version: "v1", Kind: kind})
	o.SetName(name)
	return o
}

// newCASecret returns a Secret with a new CA for an issuer.
func newCASecret(t *testing.T, name string) *corev1.Secret {
	t.Helper()
	content, err := pki.NewCA(pki.Plan{Cluster: name}, pki.ClientCA, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return &corev1.Secret{Name: name, Type: corev1.SecretTypeTLS, Data: content}
}

func caIssuerSpec(secret string) map[string]any {
	return map[string]any{"ca": map[string]any{"secretName": secret}}
}

// TestCertManager verifies certificates issued by the real cert-manager controllers. Until the issuer exists, the
// condition names the Certificate and the spec field, and no pod is created. Then the cluster forms, clients can use
// their Secret, and members load a renewed certificate without a restart.
func TestCertManager(t *testing.T) {
	tier.Declare(t, 25*tier.Seconds, tier.Kubelets)
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator(withFlag("--secret-interval=1s"))
	c := ns.createCluster("demo", 3, withOperator(op.identity()), func(o *v1alpha1.EtcdCluster) {
		o.Spec.TLS.IssuerRef = &v1alpha1.IssuerReference{Name: "ours"}
	})
	c.waitForCondition(v1alpha1.ConditionCertificatesValid, metav1.ConditionFalse, string(reason.CertificateNotIssued),
		"Certificate demo-server-cert", "spec.tls.issuerRef")
	c.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, string(reason.CertificateNotIssued), "Issuer ours")
	if pods := c.pods(); len(pods) > 0 {
		t.Errorf("there are %d pods before there are certificates", len(pods))
	}
	ns.create(newCASecret(t, "ours"), newCertManagerObject("Issuer", "ours", caIssuerSpec("ours")))
	c.waitForReady()
	keys, before, oldSerial := c.writeKeys("before", 10), c.identities(), c.servedSerial()
	c.runClientPod("user", "put", "greeting", "hello")

	memberSecret, issuedSecret := &corev1.Secret{}, &corev1.Secret{}
	ns.read("demo-member-tls", memberSecret)
	ns.read("demo-server-cert", issuedSecret)
	if !bytes.Equal(memberSecret.Data["server.crt"], issuedSecret.Data["tls.crt"]) {
		t.Error("the member Secret lacks the certificate that cert-manager issued")
	}
	ns.remove(issuedSecret) // cert-manager reissues the certificate
	eventually(t, 2*time.Minute, "the member serves the reissued certificate", func(context.Context) error {
		if c.servedSerial() == oldSerial {
			return errors.New("it serves the old one")
		}
		return nil
	})
	c.waitForReady()
	c.assertUnchanged(before)
	keys.verify()
}
