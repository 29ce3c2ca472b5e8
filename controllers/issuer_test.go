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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
)

// certManager is the program that runs cert-manager's controllers.
var certManager = filepath.Join("..", "hack", "tools", "certmanager")

func inCertManager(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir = certManager
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off")
	var wrong bytes.Buffer
	cmd.Stderr = &wrong
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, wrong.String())
	}
	return strings.TrimSpace(string(out))
}

// withCertManager runs cert-manager's controllers until the test ends.
func withCertManager(t *testing.T) {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "certmanager")
	inCertManager(t, "build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", binary, ".") // as e2e.mk does: one build for both
	user, err := server.AddUser(envtest.User{Name: "cert-manager", Groups: []string{"system:masters"}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	config, err := user.KubeConfig()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(path, config, 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	cmd := exec.CommandContext(ctx, binary)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+path)
	var said bytes.Buffer
	cmd.Stdout, cmd.Stderr = &said, &said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		stop()
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("cert-manager said:\n%s", said.String())
		}
	})
}

func issuerObject(namespace, name string, spec map[string]any) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	o.SetGroupVersionKind(schema.GroupVersionKind{Group: "cert-manager.io", Version: "v1", Kind: "Issuer"})
	o.SetNamespace(namespace)
	o.SetName(name)
	return o
}

// TestIssuer: cert-manager itself is asked. Until it is installed, and until
// the issuer is there, the condition says so; what it issues passes the checks
// as it is, is copied, and a renewal is followed. At rest nothing is written.
func TestIssuer(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles cert-manager")
	}
	t.Parallel()
	c := newCluster(t, func(c *v1alpha1.EtcdCluster) {
		c.Spec.TLS.IssuerRef, c.Spec.TLS.AuthorityGrace = &v1alpha1.IssuerReference{Name: "ours"}, &metav1.Duration{Duration: time.Second}
	})
	o := newOperator("system/a")
	o.says(t, c, reason.CertManagerMissing, "spec.tls.issuerRef", "Install cert-manager")
	inCertManager(t, "mod", "download", "github.com/cert-manager/cert-manager") // list alone names no folder before
	module := inCertManager(t, "list", "-m", "-f", "{{.Dir}}", "github.com/cert-manager/cert-manager")
	if _, err := envtest.InstallCRDs(server.Config, envtest.CRDInstallOptions{Paths: []string{filepath.Join(module, "deploy", "crds")}, ErrorIfPathMissing: true}); err != nil {
		t.Fatal(err)
	}
	withCertManager(t)
	eventuallySays(t, o, c, "Certificate demo-server-cert is not Ready", "Issuer ours of spec.tls.issuerRef")

	newIssuer(t, c, "ours")
	eventuallySays(t, o, c, "All certificates are valid")
	first := o.servedBy(t, c)

	for range 3 {
		o.wantWrites(t, 0, "a settled cluster", func() { o.reconcile(t, c) })
	}
	user := getAs[corev1.Secret](t, keyIn(c, "demo-client-tls"))
	if _, err := pki.UserTLS(user.Data); err != nil {
		t.Errorf("the users' Secret: %v", err)
	}

	remove(t, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "demo-server-cert"}})
	o.Observer.Secrets.Forget(keyIn(c, "demo-server-cert")) // as after five minutes
	eventually(t, time.Minute, func() error {
		if o.settle(t, c); bytes.Equal(first, o.servedBy(t, c)) {
			return errors.New("the renewal was not followed")
		}
		return nil
	})
	eventuallySays(t, o, c, "All certificates are valid")

	newIssuer(t, c, "others")
	signer := o.changesIssuer(t, c, &v1alpha1.IssuerReference{Name: "others"})
	if signer != "others" {
		t.Errorf("members show a certificate of %s", signer)
	}
	if signer = o.changesIssuer(t, c, nil); signer != "demo-client-ca" {
		t.Errorf("without an issuer members show a certificate of %s", signer)
	}
	certificate := issuerObject(c.Namespace, "demo-server-cert", nil)
	certificate.SetKind("Certificate")
	if err := apiServer.Get(t.Context(), client.ObjectKeyFromObject(certificate), certificate); !apierrors.IsNotFound(err) {
		t.Errorf("cert-manager is still asked for a certificate: %v", err)
	}
}

// newIssuer makes an Issuer that signs with an authority of its name.
func newIssuer(t *testing.T, c *v1alpha1.EtcdCluster, name string) {
	t.Helper()
	authority, err := pki.NewCA(pki.Plan{Cluster: strings.TrimSuffix(name, "-ca")}, pki.PeerCA, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	create(t, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: name}, Type: corev1.SecretTypeTLS, Data: authority})
	create(t, issuerObject(c.Namespace, name, map[string]any{"ca": map[string]any{"secretName": name}}))
}

// changesIssuer waits until members show another certificate, and returns who has
// signed it.
func (o *operator) changesIssuer(t *testing.T, c *v1alpha1.EtcdCluster, ref *v1alpha1.IssuerReference) string {
	t.Helper()
	before := o.servedBy(t, c)
	live := getAs[v1alpha1.EtcdCluster](t, client.ObjectKeyFromObject(c))
	live.Spec.TLS.IssuerRef = ref
	update(t, live)
	eventually(t, time.Minute, func() error {
		o.Observer.Secrets.Forget(keyIn(c, "demo-server-cert")) // as after five minutes
		if o.settle(t, c); bytes.Equal(before, o.servedBy(t, c)) {
			return errors.New("members show the same certificate as before")
		}
		return nil
	})
	eventuallySays(t, o, c, "All certificates are valid")
	block, _ := pem.Decode(o.servedBy(t, c))
	served, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSuffix(served.Issuer.CommonName, "-peer-ca")
}

// servedBy is the certificate that members show to clients.
func (o *operator) servedBy(t *testing.T, c *v1alpha1.EtcdCluster) []byte {
	t.Helper()
	return getAs[corev1.Secret](t, keyIn(c, "demo-member-tls")).Data["server.crt"]
}

func eventuallySays(t *testing.T, o *operator, c *v1alpha1.EtcdCluster, words ...string) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		if condition := certificatesCondition(t, o.settle(t, c)); !containsAll(condition.Message, words) {
			return fmt.Errorf("CertificatesValid does not say %q: %s %s", words, condition.Reason, condition.Message)
		}
		return nil
	})
}
