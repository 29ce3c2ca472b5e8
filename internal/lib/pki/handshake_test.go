package pki_test

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"maps"
	"net"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
)

func parseCertificate(t *testing.T, certPEM []byte) *x509.Certificate {
	t.Helper()
	block, _ := pem.Decode(certPEM)
	if block == nil {
		t.Fatal("no PEM block")
	}
	return must(x509.ParseCertificate(block.Bytes))(t)
}

func newCertPool(t *testing.T, bundle []byte) *x509.CertPool {
	t.Helper()
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(bundle) {
		t.Fatal("no certificate in bundle")
	}
	return roots
}

// newServerConfig returns a mutual TLS configuration like that of etcd and the agent.
func newServerConfig(t *testing.T, c pki.Content, name, ca string) *tls.Config {
	t.Helper()
	cert := must(tls.X509KeyPair(c[name+".crt"], c[name+".key"]))(t)
	return &tls.Config{
		Certificates: []tls.Certificate{cert}, ClientAuth: tls.RequireAndVerifyClientCert,
		ClientCAs: newCertPool(t, c[ca]), Time: func() time.Time { return startTime },
	}
}

// probeRequest is long enough for a TLS server to recognize it as plaintext.
const probeRequest = "GET / HTTP/1.1\r\n\r\n"

// canConnect sends probeRequest over loopback and reads one echoed byte. The read is needed because a TLS 1.3 client
// only then learns that it was rejected.
func canConnect(t *testing.T, serverConfig *tls.Config, dial func(net.Conn) net.Conn) (accepted bool) {
	t.Helper()
	listener := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	defer func() { _ = listener.Close() }()
	go func() {
		raw, err := listener.Accept()
		if err != nil {
			return
		}
		conn := tls.Server(raw, serverConfig)
		defer func() { _ = conn.Close() }()
		b := make([]byte, 1)
		if _, err := conn.Read(b); err == nil {
			_, _ = conn.Write(b)
		}
	}()
	raw := must(net.Dial("tcp", listener.Addr().String()))(t)
	conn := dial(raw)
	defer func() { _ = conn.Close() }()
	_ = conn.SetDeadline(time.Now().Add(10 * time.Second))
	if _, err := conn.Write([]byte(probeRequest)); err != nil {
		return false
	}
	response := make([]byte, 1)
	n, err := conn.Read(response)
	return err == nil && n == 1 && response[0] == probeRequest[0]
}

func tlsDialer(config *tls.Config, serverName string) func(net.Conn) net.Conn {
	config = config.Clone()
	config.ServerName = serverName
	config.Time = func() time.Time { return startTime }
	return func(raw net.Conn) net.Conn { return tls.Client(raw, config) }
}

func TestHandshakes(t *testing.T) {
	p := newPlan()
	secrets, otherSecrets := newPKI(t, p, startTime), newPKI(t, p, startTime)
	member := secrets[pki.MemberTLS]
	client := must(pki.EtcdTLS(secrets[pki.OperatorTLS]))(t)
	control := must(pki.ControlTLS(secrets[pki.OperatorTLS]))(t)
	user := must(pki.UserTLS(secrets[pki.ClientTLS]))(t)
	untrustedClient := must(pki.UserTLS(otherSecrets[pki.ClientTLS]))(t)
	untrustedClient.RootCAs = user.RootCAs // trusts the server, but has a certificate from another CA
	anonymous := &tls.Config{RootCAs: user.RootCAs}
	asClient := func(name, ca string) *tls.Config { // uses a member's certificate as a client certificate
		cert := must(tls.X509KeyPair(member[name+".crt"], member[name+".key"]))(t)
		return &tls.Config{RootCAs: newCertPool(t, member[ca]), Certificates: []tls.Certificate{cert}}
	}
	etcdPort := newServerConfig(t, member, "server", "client-ca.crt")
	peerPort := newServerConfig(t, member, "peer", "peer-ca.crt")
	controlPort := newServerConfig(t, member, "control", "control-ca.crt")
	const pod = "demo-0.demo-peers.prod.svc"

	for _, tc := range []struct {
		name   string
		server *tls.Config
		dial   func(net.Conn) net.Conn
		want   bool
	}{
		{"operator at a member", etcdPort, tlsDialer(client, pod), true},
		{"operator at a member by domain", etcdPort, tlsDialer(client, pod+".cluster.local"), true},
		{"user at the Service", etcdPort, tlsDialer(user, "demo-client"), true},
		{"user through a port-forward", etcdPort, tlsDialer(user, "127.0.0.1"), true},
		{"user through a port-forward over IPv6", etcdPort, tlsDialer(user, "::1"), true},
		{"user at another cluster's name", etcdPort, tlsDialer(user, "other-client"), false},
		{"plaintext", etcdPort, func(raw net.Conn) net.Conn { return raw }, false},
		{"no client certificate", etcdPort, tlsDialer(anonymous, "demo-client"), false},
		{"client certificate of another CA", etcdPort, tlsDialer(untrustedClient, "demo-client"), false},
		{"a server's certificate is no client's", etcdPort, tlsDialer(asClient("server", "client-ca.crt"), pod), false},
		{"a user's certificate is no server's", userAsServer(t, secrets), tlsDialer(user, "demo-client"), false},
		{"peer at a peer", peerPort, tlsDialer(asClient("peer", "peer-ca.crt"), pod), true},
		{"user at a peer", peerPort, tlsDialer(withRoots(user, newCertPool(t, member["peer-ca.crt"])), pod), false},
		{"operator at the control port", controlPort, tlsDialer(control, pod), true},
		{"member at the control port", controlPort, tlsDialer(asClient("control", "control-ca.crt"), pod), false},
		{"user at the control port", controlPort, tlsDialer(withRoots(user, newCertPool(t, member["control-ca.crt"])), pod), false},
		{"operator's etcd identity at the control port", controlPort, tlsDialer(withRoots(client, control.RootCAs), pod), false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := canConnect(t, tc.server, tc.dial); got != tc.want {
				t.Errorf("accepted: %t, want %t", got, tc.want)
			}
		})
	}
}

// TestRenewedAndOldTrustEachOther verifies that old and renewed certificates interoperate, because members reload them
// at different times.
func TestRenewedAndOldTrustEachOther(t *testing.T) {
	p := newPlan()
	secrets := newPKI(t, p, startTime.Add(-60*day))
	old := secrets[pki.OperatorTLS]
	member := mustIssue(t, p, pki.MemberTLS, secrets, startTime)
	config := must(pki.EtcdTLS(old))(t)
	if !canConnect(t, newServerConfig(t, member, "server", "client-ca.crt"), tlsDialer(config, "demo-1.demo-peers.prod.svc")) {
		t.Error("the old client certificate was refused by a renewed member")
	}
}

func TestClientConfigRejectsInvalidSecret(t *testing.T) {
	c := newPKI(t, newPlan(), startTime)[pki.OperatorTLS]
	for _, mutate := range []func(pki.Content){
		func(c pki.Content) { delete(c, "client.key") },
		func(c pki.Content) { c["client.key"] = c["control.key"] },
		func(c pki.Content) { c["client-ca.crt"] = []byte("none") },
	} {
		broken := maps.Clone(c)
		mutate(broken)
		if _, err := pki.EtcdTLS(broken); err == nil {
			t.Error("no error")
		}
		if _, err := pki.ControlTLS(broken); err != nil {
			t.Errorf("the control identity is intact, but was rejected: %v", err)
		}
	}
}

func TestMinimumVersions(t *testing.T) {
	secrets := newPKI(t, newPlan(), startTime)
	if got := must(pki.EtcdTLS(secrets[pki.OperatorTLS]))(t).MinVersion; got != tls.VersionTLS12 {
		t.Errorf("etcd: %x", got)
	}
	if got := must(pki.ControlTLS(secrets[pki.OperatorTLS]))(t).MinVersion; got != tls.VersionTLS13 {
		t.Errorf("control: %x", got)
	}
}

func userAsServer(t *testing.T, secrets secretsMap) *tls.Config {
	user := secrets[pki.ClientTLS]
	return newServerConfig(t, pki.Content{"user.crt": user["tls.crt"], "user.key": user["tls.key"], "ca.crt": user["ca.crt"]}, "user", "ca.crt")
}

func withRoots(config *tls.Config, roots *x509.CertPool) *tls.Config {
	config = config.Clone()
	config.RootCAs = roots
	return config
}

func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}
