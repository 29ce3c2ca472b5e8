package member

import (
	"crypto/tls"
	"net"
	"testing"

	"github.com/quorate/quorate/internal/member/server"
)

// TestSharedCA verifies that under a shared CA, a peer's certificate must be valid for the members' host name. Under
// Quorate's own CA, which signs only peers, any certificate is accepted.
func TestSharedCA(t *testing.T) {
	cas := newClusterCAs(t)
	for _, tc := range []struct {
		name          string
		shared, peer  bool
		wantHandshake bool
	}{
		{"a peer under a shared CA", true, true, true},
		{"an unrelated certificate under a shared CA", true, false, false},
		{"any certificate under Quorate's CA", false, false, true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			p := newPod(t, cas, "demo-0")
			p.config.SharedCA = tc.shared
			e, err := server.EmbedConfig(p.config)
			must(t, err)
			config, err := e.PeerTLSInfo.ServerConfig()
			must(t, err)
			listener, err := tls.Listen("tcp", p.host+":0", config)
			must(t, err)
			t.Cleanup(func() { _ = listener.Close() })
			accepted := make(chan error, 1)
			go func() {
				conn, err := listener.Accept()
				if err == nil {
					err = conn.(*tls.Conn).Handshake()
					_ = conn.Close()
				}
				accepted <- err
			}()
			var ips []net.IP
			if tc.peer {
				ips = append(ips, net.ParseIP(p.host))
			}
			conn, err := tls.Dial("tcp", listener.Addr().String(), cas.peer.clientTLS("somebody", ips...))
			if err == nil {
				_ = conn.Close()
			}
			if err := <-accepted; (err == nil) != tc.wantHandshake {
				t.Errorf("the handshake ended with %v", err)
			}
		})
	}
}
