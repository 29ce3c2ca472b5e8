package authn

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"slices"
	"strings"
	"time"
)

// passwordID identifies one password of one user. It is a digest of the salted bcrypt hash, so it reveals neither.
type passwordID [16]byte

// newPasswordID returns the zero value for a user without a password.
func newPasswordID(bcryptHash []byte) (id passwordID) {
	if len(bcryptHash) > 0 {
		digest := sha256.Sum256(bcryptHash)
		copy(id[:], digest[:])
	}
	return id
}

// claims is the content of a token. A token is PAYLOAD.SIGNATURE, both in base64url. The signature is an HMAC-SHA256. The payload
// is not JSON, because each request parses it.
type claims struct {
	issued time.Time
	// revision is the auth revision at the login. A member with a lower one may not know the password yet.
	revision uint64
	password passwordID
	user     string
}

// The offsets in a payload. The time is at its start.
const (
	revisionOffset = 8
	passwordOffset = revisionOffset + 8
	userOffset     = passwordOffset + len(passwordID{})
)

var tokenEncoding = base64.RawURLEncoding.Strict()

func (c claims) sign(key []byte) string {
	payload := binary.BigEndian.AppendUint64(nil, uint64(c.issued.UnixMilli()))
	payload = slices.Concat(binary.BigEndian.AppendUint64(payload, c.revision), c.password[:], []byte(c.user))
	return tokenEncoding.EncodeToString(payload) + "." + tokenEncoding.EncodeToString(signatureOf(payload, key))
}

func signatureOf(payload, key []byte) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write(payload)
	return mac.Sum(nil)
}

// parseToken returns false unless the token was signed with key.
func parseToken(token string, key []byte) (claims, bool) {
	encodedPayload, encodedSignature, _ := strings.Cut(token, ".")
	payload, payloadErr := tokenEncoding.DecodeString(encodedPayload)
	signature, signatureErr := tokenEncoding.DecodeString(encodedSignature)
	if payloadErr != nil || signatureErr != nil || len(payload) <= userOffset || !hmac.Equal(signature, signatureOf(payload, key)) {
		return claims{}, false
	}
	return claims{
		issued: time.UnixMilli(int64(binary.BigEndian.Uint64(payload))), revision: binary.BigEndian.Uint64(payload[revisionOffset:]),
		password: passwordID(payload[passwordOffset:userOffset]), user: string(payload[userOffset:]),
	}, true
}
