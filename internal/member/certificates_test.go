package member

import (
	"crypto/tls"
	"io"
	"os"
	"path/filepath"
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
