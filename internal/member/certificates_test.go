package member

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// TestTrustIsReported verifies that the report distinguishes the mounted CA bundle from the loaded one, and that
// clients of a new CA are accepted only after a restart.
func TestTrustIsReported(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	initial := *p.report().Trust
	if initial.Loaded == "" || initial.Loaded != initial.OnDisk {
		t.Fatalf("at first: %+v", initial)
	}
	newCA := newTestCA(t, "next")
	bundle := append(p.cas.client.pem(), newCA.pem()...)
	must(t, os.WriteFile(filepath.Join(p.config.TLSDir, "client-ca.crt"), bundle, 0o600))
	updated := *p.report().Trust
	if updated.OnDisk == initial.OnDisk || updated.Loaded != initial.Loaded || updated.Control != initial.Control || updated.Leaves != initial.Leaves {
		t.Errorf("with a larger bundle: %+v, before %+v", updated, initial)
	}
	if p.acceptsClientOf(newCA) {
		t.Error("etcd accepts the new CA before it reports it as loaded, so the restart is unnecessary")
	}
	p.restart()
	if now := *p.report().Trust; now.Loaded != updated.OnDisk || now.OnDisk != updated.OnDisk {
		t.Errorf("after the restart: %+v", now)
	}
	if !p.acceptsClientOf(newCA) {
		t.Error("etcd has loaded the new CA and rejects its clients")
	}
}

// acceptsClientOf reports whether etcd accepts a client certificate from signer. It reads the first response, because
// in TLS 1.3 a client sees a rejection only after its handshake.
func (p *pod) acceptsClientOf(signer testCA) bool {
	p.t.Helper()
	config := signer.clientTLS("user")
	config.RootCAs, config.NextProtos = p.cas.client.clientTLS("any").RootCAs, []string{"h2"}
	conn, err := tls.Dial("tcp", p.host+":2379", config)
	must(p.t, err)
	defer func() { _ = conn.Close() }()
	const settings = "\x00\x00\x00\x04\x00\x00\x00\x00\x00"
	_, _ = io.WriteString(conn, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"+settings) // the following Read reports a rejection
	_, err = conn.Read(make([]byte, 1))
	return err == nil
}

// TestRenewalDuringAHandshake verifies that a handshake succeeds if the kubelet renews the Secret between the reads of
// the certificate and the key.
func TestRenewalDuringAHandshake(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	for _, port := range []struct {
		number, certName string
		signer           testCA
		clientTLS        *tls.Config
	}{
		{"2379", "server", p.cas.client, p.cas.client.clientTLS("user")},
		{"2382", "control", p.cas.control, p.cas.operatorTLS()},
	} {
		requireRenewed := p.renewWhileRead(port.certName, port.signer)
		conn, err := tls.Dial("tcp", net.JoinHostPort(p.host, port.number), port.clientTLS)
		if err != nil {
			t.Errorf("port %s: %v", port.number, err)
		} else {
			_ = conn.Close()
		}
		requireRenewed()
	}
}

// TestWrongKeyIsLogged verifies that a port with a mismatched key rejects every client and logs the cause.
func TestWrongKeyIsLogged(t *testing.T) {
	t.Parallel()
	const calls = 100
	for port, name := range map[string]string{"2379": "server", "2382": "control"} {
		p := newSingleMember(t)
		clientTLS := map[string]*tls.Config{"server": p.cas.client.clientTLS("user"), "control": p.cas.operatorTLS()}[name]
		handshake := func() error {
			conn, err := tls.Dial("tcp", net.JoinHostPort(p.host, port), clientTLS)
			if err == nil {
				_ = conn.Close()
			}
			return err
		}
		must(t, handshake()) // with the right key
		_, wrongKey := p.cas.client.issueCert("another")
		must(t, os.WriteFile(p.config.TLSFile(name+".key"), wrongKey, 0o600))
		for range 4 * calls { // unrelated errors must not hide the cause
			junk, err := net.Dial("tcp", net.JoinHostPort(p.host, port))
			must(t, err)
			_ = junk.Close()
		}
		for range calls {
			if handshake() == nil {
				t.Fatalf("port %s takes a caller", port)
			}
		}
		waitFor(t, "the cause in the log of port "+port, func() bool { return strings.Contains(p.logs.String(), "private key does not match") })
	}
}

// renewWhileRead serves the old certificate to the next reader through a named pipe, and then installs a new
// certificate and key. The returned function checks that this has happened.
func (p *pod) renewWhileRead(name string, signer testCA) (requireRenewed func()) {
	p.t.Helper()
	certFile, keyFile := p.config.TLSFile(name+".crt"), p.config.TLSFile(name+".key")
	old, err := os.ReadFile(certFile)
	must(p.t, err)
	cert, key := signer.issueCert(name, net.ParseIP(p.host))
	must(p.t, os.Remove(certFile))
	must(p.t, syscall.Mkfifo(certFile, 0o600))
	done := make(chan error, 1)
	go func() {
		pipe, err := os.OpenFile(certFile, os.O_WRONLY, 0) // waits for the reader
		if err != nil {
			done <- err
			return
		}
		defer func() { _ = pipe.Close() }()
		_, err = pipe.Write(old)
		done <- errors.Join(err, os.Remove(certFile), os.WriteFile(certFile, cert, 0o600), os.WriteFile(keyFile, key, 0o600))
	}()
	return func() {
		p.t.Helper()
		select {
		case err := <-done:
			must(p.t, err)
		default:
			p.t.Fatalf("the handshake did not read %s", certFile)
		}
	}
}
