//go:build envtest

package controllers

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/test/cure"
)

// certManagerDir is the Go module of the command that runs cert-manager's controllers.
var certManagerDir = filepath.Join("..", "hack", "tools", "certmanager")

func runGoInCertManagerDir(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir = certManagerDir
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off")
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, stderr.String())
	}
	return strings.TrimSpace(string(out))
}

// startCertManager runs cert-manager's controllers until the test ends.
func startCertManager(t *testing.T) {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "certmanager")
	runGoInCertManagerDir(t, "build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", binary, ".") // e2e.mk's flags, to share the build cache
	ctx, stop := context.WithCancel(context.Background())
	cmd := exec.CommandContext(ctx, binary)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+testEnv.WriteKubeconfig(t, "cert-manager", "system:masters"))
	var output bytes.Buffer
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		stop()
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("cert-manager output:\n%s", output.String())
		}
	})
}

func newIssuerObject(namespace, name string, spec map[string]any) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	o.SetGroupVersionKind(schema.GroupVersionKind{Group: "cert-manager.io", Version: "v1", Kind: "Issuer"})
	o.SetNamespace(namespace)
	o.SetName(name)
	return o
}

// TestIssuer verifies spec.tls.issuerRef with the real cert-manager. The condition reports a missing cert-manager or
// Issuer. Issued certificates pass validation unchanged and are copied, also after a renewal. The steady state causes
// no writes.
func TestIssuer(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles cert-manager")
	}
	t.Parallel()
	c := createCluster(t, func(c *v1alpha1.EtcdCluster) {
		c.Spec.TLS.IssuerRef, c.Spec.TLS.CAGracePeriod = &v1alpha1.IssuerReference{Name: "ours"}, &v1alpha1.Duration{Duration: time.Second}
	})
	o := newTestOperator("system/a")
	o.wantCertificatesInvalid(t, c, reason.CertManagerMissing, "spec.tls.issuerRef")
	install := cure.Follow(t, advice.InstallCertManager).Reached(o.readSecretProblems(t, c))
	runGoInCertManagerDir(t, "mod", "download", "github.com/cert-manager/cert-manager") // go list prints no directory before the download.
	module := runGoInCertManagerDir(t, "list", "-m", "-f", "{{.Dir}}", "github.com/cert-manager/cert-manager")
	crds := envtest.CRDInstallOptions{Paths: []string{filepath.Join(module, "deploy", "crds")}, ErrorIfPathMissing: true}
	if _, err := envtest.InstallCRDs(testEnv.Config, crds); err != nil {
		t.Fatal(err)
	}
	startCertManager(t)
	waitForCertificatesMessage(t, o, c, "Certificate demo-server-cert is not Ready")
	addIssuer := cure.Follow(t, advice.CheckIssuer).Reached(o.readSecretProblems(t, c))

	createIssuer(t, c, "ours")
	waitForCertificatesMessage(t, o, c, "All certificates are valid")
	install.Cured(o.readCertificates(t, c))
	addIssuer.Cured(o.readCertificates(t, c))
	firstCert := o.getServerCert(t, c)
	wantWALCertificate(t, c)

	for range 3 {
		o.wantWrites(t, 0, "a settled cluster", func() { o.reconcile(t, c) })
	}
	userSecret := getAs[corev1.Secret](t, keyIn(c, "demo-client-tls"))
	if _, err := pki.UserTLS(userSecret.Data); err != nil {
		t.Errorf("the users' Secret: %v", err)
	}

	remove(t, &corev1.Secret{Namespace: c.Namespace, Name: "demo-server-cert"})
	o.Observer.Secrets.Forget(keyIn(c, "demo-server-cert")) // Expire the cached Secret.
	eventually(t, time.Minute, func() error {
		if o.settle(t, c); bytes.Equal(firstCert, o.getServerCert(t, c)) {
			return errors.New("the renewed certificate was not copied")
		}
		return nil
	})
	waitForCertificatesMessage(t, o, c, "All certificates are valid")

	createIssuer(t, c, "others")
	signer := o.switchIssuer(t, c, &v1alpha1.IssuerReference{Name: "others"})
	if signer != "others" {
		t.Errorf("members serve a certificate signed by %s", signer)
	}
	if signer = o.switchIssuer(t, c, nil); signer != "demo-client-ca" {
		t.Errorf("without an issuer members serve a certificate signed by %s", signer)
	}
	certificate := newIssuerObject(c.Namespace, "demo-server-cert", nil)
	certificate.SetKind("Certificate")
	if err := apiServer.Get(t.Context(), client.ObjectKeyFromObject(certificate), certificate); !apierrors.IsNotFound(err) {
		t.Errorf("the Certificate still exists: %v", err)
	}
}

// createIssuer creates an Issuer that signs with a new CA of the same name.
func createIssuer(t *testing.T, c *v1alpha1.EtcdCluster, name string) {
	t.Helper()
	ca, err := pki.NewCA(pki.Plan{Cluster: strings.TrimSuffix(name, "-ca")}, pki.PeerCA, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	create(t, &corev1.Secret{Namespace: c.Namespace, Name: name, Type: corev1.SecretTypeTLS, Data: ca})
	create(t, newIssuerObject(c.Namespace, name, map[string]any{"ca": map[string]any{"secretName": name}}))
}

// switchIssuer sets spec.tls.issuerRef, waits until the server certificate has changed, and returns the name of its signer.
func (o *testOperator) switchIssuer(t *testing.T, c *v1alpha1.EtcdCluster, ref *v1alpha1.IssuerReference) string {
	t.Helper()
	before := o.getServerCert(t, c)
	live := getAs[v1alpha1.EtcdCluster](t, client.ObjectKeyFromObject(c))
	live.Spec.TLS.IssuerRef = ref
	update(t, live)
	eventually(t, time.Minute, func() error {
		o.Observer.Secrets.Forget(keyIn(c, "demo-server-cert")) // Expire the cached Secret.
		if o.settle(t, c); bytes.Equal(before, o.getServerCert(t, c)) {
			return errors.New("the server certificate has not changed")
		}
		return nil
	})
	waitForCertificatesMessage(t, o, c, "All certificates are valid")
	block, _ := pem.Decode(o.getServerCert(t, c))
	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSuffix(cert.Issuer.CommonName, "-peer-ca")
}

// getServerCert returns the PEM certificate that members present to clients.
func (o *testOperator) getServerCert(t *testing.T, c *v1alpha1.EtcdCluster) []byte {
	t.Helper()
	return getAs[corev1.Secret](t, keyIn(c, "demo-member-tls")).Data["server.crt"]
}

func waitForCertificatesMessage(t *testing.T, o *testOperator, c *v1alpha1.EtcdCluster, substrings ...string) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		if condition := certificatesCondition(t, o.settle(t, c)); !containsAll(condition.Message, substrings) {
			return fmt.Errorf("CertificatesValid does not contain %q: %s %s", substrings, condition.Reason, condition.Message)
		}
		return nil
	})
}
