package backupformat

import (
	"cmp"
	"strconv"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// FormatVersion is the version of the manifest format that this build writes. Any new field or enum value
// needs a new version, because Decode is strict. So that every build recognizes a format that it cannot read, a manifest
// of any version must be a JSON object with the field formatVersion, of at most MaxManifestSize bytes, at Name.ManifestKey.
// It should keep toolVersion, with which an earlier release names the one that can read it.
//
// Decode and SignedBy must accept every released version, of which 1 is the first. test/stored has a backup of each.
const FormatVersion = 1

// Compression is the algorithm that compresses a backup's data.
type Compression string

// The supported compression algorithms.
const (
	CompressionZstd Compression = "zstd"
	CompressionNone Compression = "none"
)

// Verification is the level to which a backup has been verified.
type Verification string

const (
	// VerificationNone means that the data was written but not read back.
	VerificationNone Verification = "None"
	// VerificationHash means that all data was read back from the store and its hash matched.
	VerificationHash Verification = "Hash"
	// VerificationRestore means that the data was read back and restored, and that an etcd started on it returned the
	// same HashKV as the cluster.
	VerificationRestore Verification = "Restore"
)

// EncryptionAge is the only supported encryption format: https://age-encryption.org/v1.
const EncryptionAge = "age"

// Manifest describes one backup. It holds no secret.
type Manifest struct {
	// FormatVersion must equal the constant FormatVersion.
	FormatVersion int `json:"formatVersion"`
	// Name is the backup's name in the store. A manifest that is stored under a different name belongs to another backup.
	Name    Name    `json:"name"`
	Cluster Cluster `json:"cluster"`
	// EtcdVersion is the version of the source member, such as "3.7.3".
	EtcdVersion string `json:"etcdVersion"`
	Member      Member `json:"member"`
	// Revision equals HashKV.Revision. The snapshot contains every write up to this revision, and may contain later writes.
	Revision  int64  `json:"revision"`
	RaftIndex uint64 `json:"raftIndex"`
	RaftTerm  uint64 `json:"raftTerm"`
	HashKV    HashKV `json:"hashKV"`
	// ConfirmedBy is the name of a second member that returned the same hash, or empty if no member did.
	ConfirmedBy string `json:"confirmedBy,omitempty"`
	// Plain describes the file that etcdctl snapshot save would have written. Stored describes the object in the
	// store, after compression and encryption.
	Plain       Content     `json:"plain"`
	Stored      Content     `json:"stored"`
	Compression Compression `json:"compression"`
	// Encryption is nil if the data is not encrypted.
	Encryption *Encryption `json:"encryption,omitempty"`
	// CreatedAt is the time when the snapshot started.
	CreatedAt time.Time `json:"createdAt"`
	// DurationMillis is the time from CreatedAt until the manifest was written.
	DurationMillis int64 `json:"durationMillis"`
	// SavedMillis is the part of DurationMillis spent streaming the snapshot from the member to the store.
	// ReadBackMillis is the part spent reading it back and comparing it, or zero if it was not read back.
	SavedMillis    int64        `json:"savedMillis,omitempty"`
	ReadBackMillis int64        `json:"readBackMillis,omitempty"`
	Verification   Verification `json:"verification"`
	// ToolVersion is the version of Quorate that wrote the backup.
	ToolVersion string `json:"toolVersion"`
	// Signature is the Ed25519 signature that Sign sets, or empty if the manifest is unsigned.
	Signature []byte `json:"signature,omitempty"`
	// Timeline identifies the history of the data. The signature covers it.
	Timeline timeline.Record `json:"timeline,omitzero"`
}

// Cluster identifies the cluster that was backed up.
type Cluster struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// UID is the UID of the EtcdCluster. It is empty for an external etcd.
	UID string `json:"uid"`
	// ID is the etcd cluster ID, in hexadecimal.
	ID string `json:"id"`
}

// Member identifies the member that the snapshot was taken from.
type Member struct {
	// Name is empty if the cluster had no quorum, because it comes from a linearizable read of the member list.
	Name string `json:"name"`
	// ID is the etcd member ID, in hexadecimal.
	ID string `json:"id"`
}

// HashKV is etcd's hash over all keys up to a revision, taken on the member
// before the snapshot. A restored database gives the same hash at the same
// revision, if its compact revision is the same.
type HashKV struct {
	Revision        int64  `json:"revision"`
	CompactRevision int64  `json:"compactRevision"`
	Hash            uint32 `json:"hash"`
}

// Content identifies a byte sequence by its size and checksum.
type Content struct {
	// Size is in bytes.
	Size int64 `json:"size"`
	// SHA256 is in lower-case hexadecimal.
	SHA256 string `json:"sha256"`
}

// Encryption describes how the data is encrypted, and for which keys.
type Encryption struct {
	// Type is EncryptionAge.
	Type string `json:"type"`
	// Recipients are age public keys. Identities (private keys) are never stored.
	Recipients []string `json:"recipients"`
}

// TimelineID returns the ID of the backup's timeline. An external etcd has no record of it, but has a cluster ID.
func (m Manifest) TimelineID() etcd.ClusterID {
	id, _ := strconv.ParseUint(m.Cluster.ID, 16, 64)
	return cmp.Or(m.Timeline.ID, etcd.ClusterID(id))
}

// Duration returns DurationMillis as a time.Duration.
func (m Manifest) Duration() time.Duration { return time.Duration(m.DurationMillis) * time.Millisecond }

// SaveDuration returns SavedMillis as a time.Duration.
func (m Manifest) SaveDuration() time.Duration {
	return time.Duration(m.SavedMillis) * time.Millisecond
}

// ReadBackDuration returns ReadBackMillis as a time.Duration.
func (m Manifest) ReadBackDuration() time.Duration {
	return time.Duration(m.ReadBackMillis) * time.Millisecond
}

// DataKey returns the key of the backup's data object, relative to the store's prefix.
func (m Manifest) DataKey() string { return m.Name.DataKey(m.Compression, m.Encryption != nil) }
