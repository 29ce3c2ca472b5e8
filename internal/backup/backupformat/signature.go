package backupformat

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"time"
)

// Sign says with a key, of which nobody with access to the store alone has the private half,
// whose backup this is, when it was made, what it holds and how it was verified.
func (m *Manifest) Sign(key ed25519.PrivateKey) { m.Signature = ed25519.Sign(key, m.statement()) }

// JobKey is what a Job signs with that was given no key. Its pods know its UID, and whoever can only write
// to the store does not: so each of them recognizes what another one has written. It proves nothing to
// anybody else.
func JobKey(uid string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte("quorate backup job " + uid))
	return ed25519.NewKeyFromSeed(seed[:])
}

// SignedBy reports whether the owner of a public key has signed this very backup.
func (m Manifest) SignedBy(key ed25519.PublicKey) bool {
	return len(key) == ed25519.PublicKeySize &&
		(ed25519.Verify(key, m.statement(), m.Signature) || ed25519.Verify(key, m.firstStatement(), m.Signature))
}

// statement is what is signed. The stored bytes need no mention: they lead to the plain ones, or
// to an error.
func (m Manifest) statement() []byte {
	return fmt.Appendf(m.firstStatement(), "etcd %q\nverification %q\nconfirmed by %q\nhash %d %d %d\n",
		m.EtcdVersion, m.Verification, m.ConfirmedBy, m.HashKV.Revision, m.HashKV.CompactRevision, m.HashKV.Hash)
}

// firstStatement is what earlier builds have signed. A signature of the longer statement is none of this one,
// so nobody can make a new backup pass for an old one.
func (m Manifest) firstStatement() []byte {
	c := m.Cluster
	return fmt.Appendf(nil, "quorate backup 1\n%q\n%q %q %q %q\n%s\n%s %d\nrevision %d\n",
		m.Name, c.Namespace, c.Name, c.UID, c.ID, m.CreatedAt.UTC().Format(time.RFC3339Nano), m.Plain.SHA256, m.Plain.Size, m.Revision)
}

// ParsePrivateKey reads what `openssl genpkey -algorithm ed25519` writes.
func ParsePrivateKey(text []byte) (ed25519.PrivateKey, error) {
	block, _ := pem.Decode(text)
	if block == nil {
		return nil, errors.New("the private key is not PEM: make one with openssl genpkey -algorithm ed25519")
	}
	parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	key, ok := parsed.(ed25519.PrivateKey)
	if err != nil || !ok {
		return nil, errors.New("the private key is no Ed25519 key: make one with openssl genpkey -algorithm ed25519")
	}
	return key, nil
}

// ParsePublicKey reads what `openssl pkey -pubout` writes.
func ParsePublicKey(text []byte) (ed25519.PublicKey, error) {
	block, _ := pem.Decode(text)
	if block == nil {
		return nil, errors.New("the public key is not PEM: get it with openssl pkey -pubout")
	}
	parsed, err := x509.ParsePKIXPublicKey(block.Bytes)
	key, ok := parsed.(ed25519.PublicKey)
	if err != nil || !ok {
		return nil, errors.New("the public key is no Ed25519 key: get it with openssl pkey -pubout")
	}
	return key, nil
}
