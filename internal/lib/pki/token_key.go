package pki

import (
	"bytes"
	"crypto/rand"
)

// KeyTokenKey is the entry of the MemberTLS Secret from which members derive the key that signs tokens.
const KeyTokenKey = "token.key"

const tokenKeyBytes = 32

// IsTokenKey reports whether key is long enough to sign tokens.
func IsTokenKey(key []byte) bool { return len(key) >= tokenKeyBytes }

// keepOrCreateTokenKey keeps an existing key, because a new one ends all tokens.
func keepOrCreateTokenKey(existing []byte) []byte {
	if IsTokenKey(existing) {
		return bytes.Clone(existing)
	}
	key := make([]byte, tokenKeyBytes)
	_, _ = rand.Read(key) // It never fails.
	return key
}
