//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/metadata"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/freeport"
	"github.com/quorate/quorate/test/tier"
)

// TestTLSSettings verifies that the TLS settings reach a member, that the token of a client without a certificate outlives
// a rollout, and that etcd's gRPC proxy works with the certificate of a password user.
func TestTLSSettings(t *testing.T) {
	tier.Declare(t, 12*tier.Seconds)
	t.Parallel()
	const listedSuite = tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384
	c := newNamespace(t).createReadyCluster("demo", 1, func(o *v1alpha1.EtcdCluster) {
		o.Spec.Auth = &v1alpha1.Auth{Mode: v1alpha1.AuthEnabled}
		o.Spec.TLS.CipherSuites = []v1alpha1.CipherSuite{v1alpha1.CipherSuite(tls.CipherSuiteName(listedSuite))}
		o.Spec.TLS.ClientCertificates = v1alpha1.ClientCertificatesOptional
		o.Spec.Etcd.MaxRequestBytes = new(resource.MustParse("50Mi"))
	})
	c.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, string(reason.Steady), "maxRequestBytes is above")
	c.waitForCondition(v1alpha1.ConditionSecured, metav1.ConditionTrue, string(reason.ClientCertificatesOptional))
	c.create(c.newEtcdUser("app", v1alpha1.CredentialsPassword, "/app/"))
	user := c.waitForUser("app")
	forward := func() string { return c.portForward(c.memberName(0), clientPort) }
	handshake12 := func(suite uint16) error {
		config := c.clientTLS()
		config.MinVersion, config.MaxVersion, config.CipherSuites = tls.VersionTLS12, tls.VersionTLS12, []uint16{suite}
		conn, err := tls.Dial("tcp", forward(), config)
		if err == nil {
			_ = conn.Close()
		}
		return err
	}
	must(t, handshake12(listedSuite))
	assertContains(t, fmt.Sprint(handshake12(tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256)), "handshake failure")

	withoutCert := c.clientTLS()
	withoutCert.Certificates = nil
	anonymous := c.dialWith(forward(), withoutCert)
	var login *clientv3.AuthenticateResponse
	eventually(t, mediumTimeout, "a login without a certificate", func(ctx context.Context) (err error) {
		name, password := user.login()
		login, err = anonymous.Authenticate(ctx, name, password)
		return err
	})
	_, err := anonymous.MemberList(callContext(t))
	assertContains(t, fmt.Sprint(err), "user name is empty")

	c.update(func(o *v1alpha1.EtcdCluster) {
		o.Spec.TLS.MinVersion, o.Spec.TLS.CipherSuites = v1alpha1.TLSVersion13, nil
	})
	c.waitForReady()
	assertContains(t, fmt.Sprint(handshake12(listedSuite)), "protocol version")
	for route, etcd := range map[string]*clientv3.Client{
		"directly":          c.dialWith(forward(), withoutCert),
		"through the proxy": c.dialWith(startGRPCProxy(t, forward(), user.secret.Data), nil),
	} {
		eventually(t, mediumTimeout, "the token works "+route, func(ctx context.Context) error {
			_, err := etcd.Put(metadata.AppendToOutgoingContext(ctx, "token", login.Token), "/app/k", "v")
			return err
		})
	}
}

// startGRPCProxy runs upstream etcd's proxy with the certificate of a Secret, and returns its plaintext address.
func startGRPCProxy(t *testing.T, endpoint string, secret map[string][]byte) string {
	dir, address := t.TempDir(), freeport.Address(t)
	for name, content := range secret {
		must(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	cmd := exec.CommandContext(t.Context(), testEnv.toolPath("etcd"), "grpc-proxy", "start", "--endpoints=https://"+endpoint,
		"--listen-addr="+address, "--cacert="+dir+"/ca.crt", "--cert="+dir+"/tls.crt", "--key="+dir+"/tls.key")
	cmd.Env, cmd.Stderr = []string{}, t.Output() // etcd reads variables such as ETCD_VERSION.
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
	eventually(t, mediumTimeout, "the proxy listens", func(context.Context) error {
		conn, err := net.Dial("tcp", address)
		if err == nil {
			_ = conn.Close()
		}
		return err
	})
	return address
}
