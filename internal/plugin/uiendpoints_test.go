package plugin

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/test/realetcd"
)

// TestEndpoints: people name endpoints as they do for etcdctl; the page needs URLs.
func TestEndpoints(t *testing.T) {
	t.Parallel()
	for _, of := range []struct{ endpoint, cert, want string }{
		{"127.0.0.1:2379", "", "http://127.0.0.1:2379"},
		{"localhost:2379", "client.crt", "https://localhost:2379"},
		{"[::1]:2379", "", "http://[::1]:2379"},
		{"https://10.0.0.5:2379", "", "https://10.0.0.5:2379"},
		{"unix:///run/etcd.sock", "", ""},
		{"", "", ""},
	} {
		files := endpointOptions{endpoints: []string{of.endpoint}, cert: of.cert}
		urls, err := files.urls()
		if of.want == "" {
			wantError(t, err, exitUsage, "not a valid URL")
		} else if err != nil || urls[0] != of.want {
			t.Errorf("%q becomes %q, %v", of.endpoint, urls, err)
		}
	}
	place, err := (&kube{}).endpointsPlace(t.Context(), uiOptions{files: endpointOptions{endpoints: []string{"127.0.0.1:2379"}}})
	if err != nil || place.Title != "http://127.0.0.1:2379" {
		t.Errorf("the target is %q, %v", place.Title, err)
	}
}

// written has the certificates of a cluster in files, as people have them.
func written(t *testing.T, cluster string) (folder string) {
	t.Helper()
	plan := pki.Plan{Cluster: cluster, Namespace: "prod", PeersService: "peers", ClientService: "client", ServerNames: []string{"127.0.0.1"}}
	secrets := map[pki.Kind]pki.Content{}
	folder = t.TempDir()
	for _, kind := range plan.Kinds() {
		var err error
		if kind.IsCA() {
			secrets[kind], err = pki.NewCA(plan, kind, time.Now())
		} else {
			secrets[kind], err = pki.Issue(plan, kind, secrets, time.Now())
		}
		must(t, err)
	}
	for _, kind := range []pki.Kind{pki.MemberTLS, pki.ClientTLS} {
		for name, text := range secrets[kind] {
			must(t, os.WriteFile(filepath.Join(folder, name), text, 0o600))
		}
	}
	return folder
}

// TestCertificates: who has none that etcd takes reads what to do; and so does who may not read everything with it.
func TestCertificates(t *testing.T) {
	t.Parallel()
	own, foreign := written(t, "demo"), written(t, "other")
	m := realetcd.New(t, "a")
	m.Client = strings.Replace(m.Client, "http", "https", 1)
	m.TLS = transport.TLSInfo{CertFile: filepath.Join(own, "server.crt"), KeyFile: filepath.Join(own, "server.key"),
		TrustedCAFile: filepath.Join(own, "client-ca.crt"), ClientCertAuth: true}
	m.Start(t, t.TempDir(), "new", "a="+m.Peer)

	connect := func(cert string) (*keyspace.Client, error) {
		t.Helper()
		files := endpointOptions{endpoints: []string{m.Client}, cacert: filepath.Join(own, "ca.crt")}
		if cert != "" {
			files.cert, files.key = filepath.Join(cert, "tls.crt"), filepath.Join(cert, "tls.key")
		}
		place, err := (&kube{}).endpointsPlace(t.Context(), uiOptions{files: files})
		must(t, err)
		return place.Connect(t.Context())
	}
	for name, cert := range map[string]string{"none": "", "that of another cluster": foreign} {
		if _, err := connect(cert); !errors.Is(err, keyspace.ErrCertificate) || !strings.Contains(err.Error(), "--cert and --key") {
			t.Errorf("with %s: %v", name, err)
		}
	}
	c, err := connect(own)
	must(t, err)
	defer c.Close()
	if _, err := c.Create(t.Context(), "mine/a", "1", 0); err != nil {
		t.Error(err)
	}
	restrict(t, m, own)
	for prefix, want := range map[string]string{"mine/": "", "": "permission denied"} {
		rows := 0
		_, err := c.Level(t.Context(), keyspace.Page{Prefix: prefix, Limit: 10}, func(keyspace.Row) { rows++ })
		if want == "" && (err != nil || rows != 1) || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("below %q there are %d rows, %v", prefix, rows, err)
		}
	}
}

// restrict lets the user whom a certificate names read one folder alone.
func restrict(t *testing.T, m *realetcd.Member, folder string) {
	t.Helper()
	files := endpointOptions{endpoints: []string{m.Client}, cacert: filepath.Join(folder, "ca.crt"), cert: filepath.Join(folder, "tls.crt"), key: filepath.Join(folder, "tls.key")}
	config, err := files.tls()
	must(t, err)
	etcd, err := clientv3.New(clientv3.Config{Endpoints: files.endpoints, TLS: config})
	must(t, err)
	defer func() { _ = etcd.Close() }()
	realetcd.OnlyReads(t, etcd, config.Certificates[0].Leaf.Subject.CommonName, "mine/")
}

// TestPassword: etcd's own users get in by a password from a file. It is asked for only where somebody can type it.
func TestPassword(t *testing.T) {
	t.Parallel()
	m := realetcd.Cluster(t, "a")[0]
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{m.Client}})
	must(t, err)
	defer func() { _ = etcd.Close() }()
	if _, err := etcd.Put(t.Context(), "mine/a", "1"); err != nil {
		t.Fatal(err)
	}
	realetcd.OnlyReads(t, etcd, "reader", "mine/")

	file := filepath.Join(t.TempDir(), "password")
	files := endpointOptions{endpoints: []string{m.Client}, user: "reader", passwordFile: file}
	for password, want := range map[string]string{realetcd.Password + "\n": "", "guessed": "authentication failed"} {
		must(t, os.WriteFile(file, []byte(password), 0o600))
		place, err := (&kube{}).endpointsPlace(t.Context(), uiOptions{files: files})
		must(t, err)
		c, err := place.Connect(t.Context())
		if err == nil {
			_, err = c.Get(t.Context(), "mine/a", 0)
			c.Close()
		}
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("with the password %q: %v", password, err)
		}
	}
	files.passwordFile = ""
	if _, err := (&kube{}).endpointsPlace(t.Context(), uiOptions{files: files}); err == nil || !strings.Contains(err.Error(), "--password-file") {
		t.Errorf("without a terminal: %v", err)
	}
}
