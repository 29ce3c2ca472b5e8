package restore

import "github.com/quorate/quorate/internal/member/memberapi"

// ExpectedHash is the cluster's HashKV result from before the snapshot was taken. If Revision is zero, no hash is
// known, and the verification checks only the checksums and that etcd starts.
type ExpectedHash struct {
	Revision        int64
	CompactRevision int64
	Hash            uint32
}

// VerifyResult is the result of verifying a snapshot. Its JSON fits into a termination message.
type VerifyResult struct {
	// Verified is true if the file has the expected SHA-256, etcd starts on it, and no comparison found a difference.
	Verified bool `json:"proven"`
	// Compared is the last check that passed. The checks run in the order of their constants.
	Compared Check `json:"compared,omitempty"`
	// Reason and Message explain why the verification failed, or why HashKV was not compared.
	Reason  memberapi.Reason `json:"reason,omitempty"`
	Message string           `json:"message,omitempty"`
	// Revision is the last revision in the snapshot, and TotalKeys is the number of keys at that revision.
	Revision  int64 `json:"revision,omitempty"`
	TotalKeys int   `json:"totalKeys"`
	// HashRevision, CompactRevision and Hash are the HashKV result of the restored data.
	HashRevision    int64  `json:"hashRevision,omitempty"`
	CompactRevision int64  `json:"compactRevision,omitempty"`
	Hash            uint32 `json:"hash,omitempty"`
	Size            int64  `json:"size,omitempty"` // file size in bytes
	Etcd            string `json:"etcd"`           // the etcd release that restored the snapshot
	Seconds         struct {
		Restore float64 `json:"restore"`
		Total   float64 `json:"total"`
	} `json:"seconds"`
}

// Check is one step of a verification.
type Check string

const (
	// ComparedSHA256 means that the file has the expected checksum.
	ComparedSHA256 Check = "SHA256"
	// ComparedRevision means that etcd started on the data, and that the data includes the expected revision.
	ComparedRevision Check = "Revision"
	// ComparedHashKV means that the keys and their history match those of the cluster.
	ComparedHashKV Check = "HashKV"
)
