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

// A member tells whom it is to trust, and whom etcd has loaded, which takes a
// restart: until then a client of the new authority is refused, as it says.
func TestTrustIsReported(t *testing.T) {
	t.Parallel()
	p := formedOne(t)
	first := *p.report().Trust
	if first.Loaded == "" || first.Loaded != first.OnDisk {
		t.Fatalf("at first: %+v", first)
	}
	next := newAuthority(t, "next")
	bundle := append(p.as.client.pem(), next.pem()...)
	must(t, os.WriteFile(filepath.Join(p.config.TLSDir, "client-ca.crt"), bundle, 0o600))
	told := *p.report().Trust
	if told.OnDisk == first.OnDisk || told.Loaded != first.Loaded || told.Control != first.Control || told.Leaves != first.Leaves {
		t.Errorf("with a larger bundle: %+v, before %+v", told, first)
	}
	if p.takes(next) {
		t.Error("etcd takes the new authority before it says so: then no restart was needed")
	}
	p.restart()
	if now := *p.report().Trust; now.Loaded != told.OnDisk || now.OnDisk != told.OnDisk {
		t.Errorf("after the restart: %+v", now)
	}
	if !p.takes(next) {
		t.Error("etcd has loaded the new authority and does not take its clients")
	}
}

// takes reports whether etcd takes a client that another authority has signed. It shows in the
// first answer: by TLS 1.3 a client learns only after its handshake that it was refused.
func (p *pod) takes(signer authority) bool {
	p.t.Helper()
	config := signer.client("user")
	config.RootCAs, config.NextProtos = p.as.client.client("any").RootCAs, []string{"h2"}
	conn, err := tls.Dial("tcp", p.host+":2379", config)
	must(p.t, err)
	defer func() { _ = conn.Close() }()
	const settings = "\x00\x00\x00\x04\x00\x00\x00\x00\x00"
	_, _ = io.WriteString(conn, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"+settings) // the answer tells
	_, err = conn.Read(make([]byte, 1))
	return err == nil
}

// The kubelet may renew the Secret after a handshake has opened the certificate, and before it opens the key.
func TestRenewalDuringAHandshake(t *testing.T) {
	t.Parallel()
	p := formedOne(t)
	for _, port := range []struct {
		number, files string
		signer        authority
		caller        *tls.Config
	}{
		{"2379", "server", p.as.client, p.as.client.client("user")},
		{"2382", "control", p.as.control, p.as.operator()},
	} {
		renewed := p.renewWhileRead(port.files, port.signer)
		conn, err := tls.Dial("tcp", net.JoinHostPort(p.host, port.number), port.caller)
		if err != nil {
			t.Errorf("port %s: %v", port.number, err)
		} else {
			_ = conn.Close()
		}
		renewed()
	}
}

// A port with a wrong key refuses every caller, and logs why. Anybody may call, so not for each of them.
func TestWrongKeyIsLogged(t *testing.T) {
	t.Parallel()
	const calls = 100
	for port, name := range map[string]string{"2379": "server", "2382": "control"} {
		p := formedOne(t)
		caller := map[string]*tls.Config{"server": p.as.client.client("user"), "control": p.as.operator()}[name]
		handshake := func() error {
			conn, err := tls.Dial("tcp", net.JoinHostPort(p.host, port), caller)
			if err == nil {
				_ = conn.Close()
			}
			return err
		}
		must(t, handshake()) // with the right key
		_, wrong := p.as.client.leaf("another")
		must(t, os.WriteFile(p.config.TLSFile(name+".key"), wrong, 0o600))
		for range calls { // others' errors must not hide the cause
			junk, err := net.Dial("tcp", net.JoinHostPort(p.host, port))
			must(t, err)
			_ = junk.Close()
		}
		for range calls {
			if handshake() == nil {
				t.Fatalf("port %s takes a caller", port)
			}
		}
		lines := func() int { return strings.Count(p.said.String(), "private key does not match") }
		waitFor(t, "the cause in the log of port "+port, func() bool { return lines() > 0 })
		if n := lines(); n > calls/2 {
			t.Errorf("port %s logs %d lines for %d calls", port, n, calls)
		}
	}
}

// renewWhileRead gives the next reader the old certificate, through a pipe, and then the new key.
// It returns a function that checks that this has happened.
func (p *pod) renewWhileRead(name string, signer authority) (renewed func()) {
	p.t.Helper()
	certFile, keyFile := p.config.TLSFile(name+".crt"), p.config.TLSFile(name+".key")
	old, err := os.ReadFile(certFile)
	must(p.t, err)
	cert, key := signer.leaf(name, net.ParseIP(p.host))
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
