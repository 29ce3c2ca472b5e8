package realetcd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/server/v3/embed"

	"github.com/quorate/quorate/internal/lib/pki"
)

// Certificates are those of the cluster demo. The server certificate is also valid for 127.0.0.1.
type Certificates struct {
	Secrets map[pki.Kind]pki.Content
	// Dir has the files of the Secrets for members, the operator and clients. control.crt and control.key are the members'.
	Dir string
}

// IssueCertificates returns the certificates that the operator would issue, from new CAs.
func IssueCertificates(t testing.TB, namespace string) Certificates {
	t.Helper()
	plan := pki.Plan{Cluster: "demo", Namespace: namespace, PeersService: "demo-peers", ClientService: "demo-client", ServerNames: []string{"127.0.0.1"}}
	c := Certificates{Secrets: map[pki.Kind]pki.Content{}, Dir: t.TempDir()}
	for _, kind := range append(plan.Kinds(), pki.WALTLS) {
		var err error
		if kind.IsCA() {
			c.Secrets[kind], err = pki.NewCA(plan, kind, time.Now())
		} else {
			c.Secrets[kind], err = pki.Issue(plan, kind, c.Secrets, time.Now())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, kind := range []pki.Kind{pki.ClientTLS, pki.OperatorTLS, pki.MemberTLS} {
		for name, content := range c.Secrets[kind] {
			if err := os.WriteFile(filepath.Join(c.Dir, name), content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	return c
}

// StartWithTLS starts a cluster of one member, whose client port requires mutual TLS.
func StartWithTLS(t testing.TB, name string, c Certificates) *Member {
	t.Helper()
	m := New(t, name)
	m.ClientURL = strings.Replace(m.ClientURL, "http", "https", 1)
	m.TLS = transport.TLSInfo{
		CertFile: filepath.Join(c.Dir, "server.crt"), KeyFile: filepath.Join(c.Dir, "server.key"),
		TrustedCAFile: filepath.Join(c.Dir, "client-ca.crt"), ClientCertAuth: true,
	}
	m.Start(t, t.TempDir(), embed.ClusterStateFlagNew, name+"="+m.PeerURL)
	return m
}
