package pki

import (
	"bytes"
	"crypto/rand"
)

// KeyTokenKey is the entry of the MemberTLS Secret from which members derive the key that signs JWTs. Every cluster
// has it, so that it is already mounted when a member first needs it.
const KeyTokenKey = "token.key"

const tokenKeyBytes = 32

// IsTokenKey reports whether key is long enough to sign tokens.
func IsTokenKey(key []byte) bool { return len(key) >= tokenKeyBytes }

// keepOrCreateTokenKey keeps an existing key, because members read it only at startup.
func keepOrCreateTokenKey(existing []byte) []byte {
	if IsTokenKey(existing) {
		return bytes.Clone(existing)
	}
	key := make([]byte, tokenKeyBytes)
	_, _ = rand.Read(key) // It never fails.
	return key
}
