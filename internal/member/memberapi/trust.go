package memberapi

import (
	"crypto/sha256"
	"encoding/hex"
)

// Trust holds digests of a member's CA bundles and certificates. See TrustDigest.
type Trust struct {
	// OnDisk covers the peer and client CA bundles that are now in the mounted Secret. Loaded covers the bundles that
	// etcd read at startup, and is empty while etcd is not running.
	OnDisk string `json:"onDisk"`
	Loaded string `json:"loaded,omitempty"`
	// Control covers the CA bundle of the control port, which is read at each handshake.
	Control string `json:"control"`
	// Leaves covers the member's own mounted certificates, which are read at each handshake.
	Leaves string `json:"leaves"`
}

// TrustDigest returns a digest of the contents of several files, as 16 hex digits. A missing file counts as empty.
func TrustDigest(contents ...[]byte) string {
	h := sha256.New()
	for _, b := range contents {
		sum := sha256.Sum256(b)
		h.Write(sum[:])
	}
	return hex.EncodeToString(h.Sum(nil)[:8])
}
