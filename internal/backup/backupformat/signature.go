package backupformat

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/internal/lib/usertext"
)

// Sign sets the signature, which covers the backup's name, cluster, timeline, creation time, content and verification. An
// attacker who only has access to the store lacks the private key, and cannot forge it.
func (m *Manifest) Sign(key ed25519.PrivateKey) { m.Signature = ed25519.Sign(key, m.signedPayload()) }

// JobKey derives a signing key from the UID of a Job that has no configured key. The Job's pods know the UID, but an
// attacker who can only write to the store does not, so each pod can recognize a manifest written by another pod of
// the Job. The signature is meaningless outside that Job.
func JobKey(uid string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte("quorate backup job " + uid))
	return ed25519.NewKeyFromSeed(seed[:])
}

// SignedBy reports whether the manifest has a valid signature for the public key.
func (m Manifest) SignedBy(key ed25519.PublicKey) bool {
	return len(key) == ed25519.PublicKeySize && ed25519.Verify(key, m.signedPayload(), m.Signature)
}

// signedPayload returns the bytes that the signature covers. It omits Stored, because the stored bytes either decode
// to the signed plain content or cause an error. The bytes for a released FormatVersion must never change, so each field is
// listed by name.
func (m Manifest) signedPayload() []byte {
	c := m.Cluster
	payload := fmt.Appendf(nil, "quorate backup 1\n%q\n%q %q %q %q\n%s\n%s %d\nrevision %d\n",
		m.Name, c.Namespace, c.Name, c.UID, c.ID, m.CreatedAt.UTC().Format(time.RFC3339Nano), m.Plain.SHA256, m.Plain.Size, m.Revision)
	t := m.Timeline
	payload = fmt.Appendf(payload, "timeline %s %s %s %d %s %d %d {%q %q %q}\n",
		t.ID, t.Lineage, t.Ancestors, t.Recoveries, t.Replaced, t.ForkRevision, t.FirstRevision, t.Request.Kind, t.Request.Name, t.Request.UID)
	return fmt.Appendf(payload, "etcd %q\nverification %q\nconfirmed by %q\nhash %d %d %d\n",
		m.EtcdVersion, m.Verification, m.ConfirmedBy, m.HashKV.Revision, m.HashKV.CompactRevision, m.HashKV.Hash)
}

// ParsePrivateKey parses an Ed25519 key in PKCS #8 PEM, as written by `openssl genpkey -algorithm ed25519`.
func ParsePrivateKey(text []byte) (ed25519.PrivateKey, error) {
	if err := usertext.CheckPEM(text); err != nil {
		return nil, err
	}

	block, _ := pem.Decode(text)
	if block == nil {
		return nil, errors.New("the private key is not PEM, as openssl genpkey -algorithm ed25519 writes it")
	}
	parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	key, ok := parsed.(ed25519.PrivateKey)
	if err != nil || !ok {
		return nil, errors.New("the private key is not an Ed25519 key")
	}
	return key, nil
}

// ParsePublicKeys parses one or more Ed25519 keys in PKIX PEM, as written by `openssl pkey -pubout`.
func ParsePublicKeys(text []byte) (keys []ed25519.PublicKey, _ error) {
	blocks, err := usertext.ParsePEM(text)
	if err != nil {
		return nil, err
	}

	for _, block := range blocks {
		parsed, err := x509.ParsePKIXPublicKey(block.Bytes)
		key, ok := parsed.(ed25519.PublicKey)
		if err != nil || !ok {
			return nil, fmt.Errorf("the public key at line %d is not an Ed25519 key", block.Line)
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return nil, errors.New("the public key is not PEM, as openssl pkey -pubout writes it")
	}
	return keys, nil
}

// EncodePublicKey returns the public half of a key in the format of ParsePublicKeys.
func EncodePublicKey(key ed25519.PrivateKey) []byte {
	return FormatPublicKey(key.Public().(ed25519.PublicKey))
}

// FormatPublicKey is the inverse of ParsePublicKeys for one key.
func FormatPublicKey(key ed25519.PublicKey) []byte {
	der, _ := x509.MarshalPKIXPublicKey(key) // It fails only for an unsupported type of key.
	return pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der})
}
