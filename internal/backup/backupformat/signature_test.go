package backupformat

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"testing"
	"time"
)

// TestSignature verifies that a signature survives encoding, and that it covers every field that a restore relies on.
func TestSignature(t *testing.T) {
	t.Parallel()
	public, private, err := ed25519.GenerateKey(nil)
	must(t, err)
	otherKey, _, err := ed25519.GenerateKey(nil)
	must(t, err)
	m := newTestManifest()
	if m.SignedBy(public) {
		t.Error("an unsigned manifest is accepted as signed")
	}
	m.Sign(private)
	text, err := Encode(m)
	must(t, err)
	if m, err = Decode(text); err != nil || !m.SignedBy(public) || m.SignedBy(otherKey) || m.SignedBy(nil) {
		t.Errorf("read back: %v, signed: %t, by another: %t", err, m.SignedBy(public), m.SignedBy(otherKey))
	}
	for field, change := range map[string]func(*Manifest){
		"name":     func(m *Manifest) { m.Name += "x" },
		"cluster":  func(m *Manifest) { m.Cluster.UID = "another" },
		"time":     func(m *Manifest) { m.CreatedAt = m.CreatedAt.Add(time.Second) },
		"content":  func(m *Manifest) { m.Plain.SHA256 = m.Stored.SHA256[1:] + "0" },
		"revision": func(m *Manifest) { m.Revision++ },

		"etcd version": func(m *Manifest) { m.EtcdVersion = "3.5.1" },
		"verification": func(m *Manifest) { m.Verification = VerificationNone },
		"confirmation": func(m *Manifest) { m.ConfirmedBy += "x" },
		"hash of keys": func(m *Manifest) { m.HashKV.Hash++ },
		"compaction":   func(m *Manifest) { m.HashKV.CompactRevision++ },

		"timeline":  func(m *Manifest) { m.Timeline.ID++ },
		"lineage":   func(m *Manifest) { m.Timeline.Lineage++ },
		"ancestors": func(m *Manifest) { m.Timeline.Ancestors = append(m.Timeline.Ancestors, 7) },
		"replaced":  func(m *Manifest) { m.Timeline.Replaced = append(m.Timeline.Replaced, 7) },
		"request":   func(m *Manifest) { m.Timeline.Request.UID += "x" },
	} {
		forged := m
		change(&forged)
		if forged.SignedBy(public) {
			t.Errorf("%s is not signed", field)
		}
	}
}

func TestKeysOfOpenSSL(t *testing.T) {
	t.Parallel()
	public, private, err := ed25519.GenerateKey(nil)
	must(t, err)
	privateDER, err := x509.MarshalPKCS8PrivateKey(private)
	must(t, err)
	publicDER, err := x509.MarshalPKIXPublicKey(public)
	must(t, err)
	privateText := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: privateDER})
	publicText := pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: publicDER})
	if got, err := ParsePrivateKey(privateText); err != nil || !got.Equal(private) {
		t.Errorf("private key: %v", err)
	}
	if got, err := ParsePublicKeys(publicText); err != nil || len(got) != 1 || !got[0].Equal(public) {
		t.Errorf("public key: %v", err)
	}
	for _, bad := range [][]byte{nil, []byte("AGE-SECRET-KEY-1"), publicText} {
		if _, err := ParsePrivateKey(bad); err == nil {
			t.Errorf("%q is a private key", bad)
		}
	}
	if _, err := ParsePublicKeys(privateText); err == nil {
		t.Error("a private key is a public one")
	}
}
