package member

import (
	"crypto/tls"
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/member/server"
)

// TestTLSSettings verifies that both of etcd's ports accept exactly the configured suites for TLS 1.2. The members
// form a cluster although they have no suite in common, and one has none for its key or for HTTP/2.
func TestTLSSettings(t *testing.T) {
	t.Parallel()
	const gcm256, cbc = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA"
	settings := []struct {
		minVersion   string
		suites, want []string
	}{
		{"", nil, []string{"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", gcm256, "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256"}},
		{"TLS1.3", nil, nil},
		{"", []string{gcm256}, []string{gcm256}},
		{"", []string{cbc}, []string{cbc}},
		{"", []string{"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"}, nil},
	}
	next := 0
	pods := newFormedCluster(t, len(settings), func(c *server.Config) {
		c.TLSMinVersion, c.CipherSuites = settings[next].minVersion, settings[next].suites
		next++
	})
	for i, p := range pods {
		putKey(t, p.etcd(), "k", "v")
		for port, ca := range map[string]testCA{":2379": p.cas.client, ":2380": p.cas.peer} {
			var accepted []string
			for _, suite := range slices.Concat(tls.CipherSuites(), tls.InsecureCipherSuites()) {
				config := ca.clientTLS("root")
				config.MinVersion, config.MaxVersion, config.CipherSuites = tls.VersionTLS10, tls.VersionTLS12, []uint16{suite.ID}
				if conn, err := tls.Dial("tcp", p.host+port, config); err == nil {
					accepted, _ = append(accepted, suite.Name), conn.Close()
				}
			}
			if !slices.Equal(accepted, settings[i].want) {
				t.Errorf("%+v: port %s accepts %v", settings[i], port, accepted)
			}
		}
	}
}
