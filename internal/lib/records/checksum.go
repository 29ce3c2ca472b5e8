package records

import (
	"crypto/sha256"
	"encoding/hex"
	"hash/crc32"
	"strconv"
)

// Checksum distinguishes the records that two histories have at the same revision. It is cheap, because every poll computes one.
func (r Record) Checksum() string { return strconv.FormatUint(uint64(crc32.ChecksumIEEE(r.Value)), 16) }

// LastChecksum returns the checksum of the first record of revision Last, or "" if the batch has no records.
func (b Batch) LastChecksum() string {
	for r := range b.All() {
		if r.Revision() == b.Last {
			return r.Checksum()
		}
	}
	return ""
}

// AuthChecksum identifies a state of users and roles by the rows of the bucket "auth". These have the auth revision, and
// whether authentication is on. The revision alone does not change when authentication is turned on.
func AuthChecksum(auth Rows) string {
	sum := sha256.Sum256(auth)
	return hex.EncodeToString(sum[:8])
}
