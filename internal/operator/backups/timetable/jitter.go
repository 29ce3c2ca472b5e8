package timetable

import (
	"crypto/sha256"
	"encoding/binary"
	"time"
)

// Offset returns the delay of a schedule's runs after each slot, in whole seconds in the range [0, jitter). It is
// constant for one UID and uniformly distributed across UIDs, so start times are predictable and keep their spacing.
func Offset(uid string, jitter time.Duration) time.Duration {
	seconds := uint64(max(jitter, 0) / time.Second)
	if seconds == 0 {
		return 0
	}
	hash := sha256.Sum256([]byte(uid))
	return time.Duration(binary.BigEndian.Uint64(hash[:])%seconds) * time.Second
}
