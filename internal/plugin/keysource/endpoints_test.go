package keysource

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/tlsprobe"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/test/realetcd"
)

// TestEndpoints verifies that endpoints in etcdctl's syntax are converted to URLs.
func TestEndpoints(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ endpoint, cert, want string }{
		{"127.0.0.1:2379", "", "http://127.0.0.1:2379"},
		{"localhost:2379", "client.crt", "https://localhost:2379"},
		{"[::1]:2379", "", "http://[::1]:2379"},
		{"https://10.0.0.5:2379", "", "https://10.0.0.5:2379"},
		{"unix:///run/etcd.sock", "", ""},
		{"", "", ""},
	} {
		options := Options{endpoints: []string{test.endpoint}, cert: test.cert}
		urls, err := options.parseURLs()
		if test.want == "" {
			plugintest.RequireExitCode(t, err, exit.Usage, "not a valid URL")
		} else if err != nil || urls[0] != test.want {
			t.Errorf("%q becomes %q, %v", test.endpoint, urls, err)
		}
	}
	target, err := (&Options{endpoints: []string{"127.0.0.1:2379"}}).ResolveEndpoints(t.Context(), &session.Session{})
	if err != nil || target.Title != "http://127.0.0.1:2379" {
		t.Errorf("the target is %q, %v", target.Title, err)
	}
}

// TestCertificates verifies the errors for a missing or untrusted client certificate, and for keys that its user may
// not read.
func TestCertificates(t *testing.T) {
	t.Parallel()
	certs := realetcd.IssueCertificates(t, "prod")
	trustedDir, untrustedDir := certs.Dir, realetcd.IssueCertificates(t, "other").Dir
	m := realetcd.StartWithTLS(t, "a", certs)

	connect := func(certDir string) (*keyspace.Client, error) {
		t.Helper()
		options := Options{endpoints: []string{m.ClientURL}, cacert: filepath.Join(trustedDir, "ca.crt")}
		if certDir != "" {
			options.cert, options.key = filepath.Join(certDir, "tls.crt"), filepath.Join(certDir, "tls.key")
		}
		target, err := options.ResolveEndpoints(t.Context(), &session.Session{})
		plugintest.Must(t, err)
		return target.Connect(t.Context())
	}
	for name, certDir := range map[string]string{"none": "", "that of another cluster": untrustedDir} {
		if _, err := connect(certDir); !errors.Is(err, tlsprobe.ErrClientCertificate) || !strings.Contains(err.Error(), "--cert and --key") {
			t.Errorf("with %s: %v", name, err)
		}
	}
	c, err := connect(trustedDir)
	plugintest.Must(t, err)
	defer c.Close()
	if _, err := c.Create(t.Context(), "mine/a", "1", 0); err != nil {
		t.Error(err)
	}
	restrictCertUser(t, m, trustedDir)
	for prefix, want := range map[string]string{"mine/": "", "": "", "other/": "permission denied"} {
		rows := 0
		_, err := c.ListLevel(t.Context(), keyspace.Page{Prefix: prefix, Limit: 10}, func(keyspace.Row) { rows++ })
		if want == "" && (err != nil || rows != 1) || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("below %q there are %d rows, %v", prefix, rows, err)
		}
	}
}

// restrictCertUser enables authentication, and allows the user of the client certificate to read only the prefix "mine/".
func restrictCertUser(t *testing.T, m *realetcd.Member, certDir string) {
	t.Helper()
	options := Options{
		endpoints: []string{m.ClientURL},
		cacert:    filepath.Join(certDir, "ca.crt"),
		cert:      filepath.Join(certDir, "tls.crt"),
		key:       filepath.Join(certDir, "tls.key"),
	}
	config, err := options.loadTLS()
	plugintest.Must(t, err)
	etcd, err := clientv3.New(clientv3.Config{Endpoints: options.endpoints, TLS: config})
	plugintest.Must(t, err)
	defer func() { _ = etcd.Close() }()
	realetcd.EnableAuthWithReader(t, etcd, config.Certificates[0].Leaf.Subject.CommonName, "mine/")
}

// TestPassword verifies authentication with --etcd-password-file, and that a password prompt requires a terminal.
func TestPassword(t *testing.T) {
	t.Parallel()
	m := realetcd.StartCluster(t, "a")[0]
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{m.ClientURL}})
	plugintest.Must(t, err)
	defer func() { _ = etcd.Close() }()
	if _, err := etcd.Put(t.Context(), "mine/a", "1"); err != nil {
		t.Fatal(err)
	}
	realetcd.EnableAuthWithReader(t, etcd, "reader", "mine/")

	file := filepath.Join(t.TempDir(), "password")
	options, sess := Options{endpoints: []string{m.ClientURL}}, &session.Session{EtcdUser: "reader", EtcdPasswordFile: file}
	for password, want := range map[string]string{realetcd.Password + "\n": "", "guessed": "authentication failed"} {
		plugintest.Must(t, os.WriteFile(file, []byte(password), 0o600))
		target, err := options.ResolveEndpoints(t.Context(), sess)
		plugintest.Must(t, err)
		c, err := target.Connect(t.Context())
		if err == nil {
			_, err = c.Get(t.Context(), "mine/a", 0)
			c.Close()
		}
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("with the password %q: %v", password, err)
		}
	}
	sess.EtcdPasswordFile = ""
	_, err = options.ResolveEndpoints(t.Context(), sess)
	if err == nil || !strings.Contains(err.Error(), "--etcd-password-file") {
		t.Errorf("without a terminal: %v", err)
	}
}
