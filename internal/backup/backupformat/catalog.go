package backupformat

import (
	"strings"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Reference identifies a backup in a store. SHA256 is the checksum of its database, or empty until it is complete.
type Reference struct {
	Name   Name
	SHA256 string
}

const checksumSeparator = "@sha256:"

// ParseReference is the inverse of Reference.String. It does not validate the text.
func ParseReference(text string) Reference {
	name, sum, _ := strings.Cut(text, checksumSeparator)
	return Reference{Name(name), sum}
}

// String returns NAME@sha256:CHECKSUM, or only the name.
func (r Reference) String() string {
	if r.SHA256 == "" {
		return string(r.Name)
	}
	return string(r.Name) + checksumSeparator + r.SHA256
}

// CatalogEntry describes one backup to a user. If Problem is set, only Name is known.
type CatalogEntry struct {
	Name      Name           `json:"name"`
	Problem   Reason         `json:"problem,omitempty"`
	CreatedAt time.Time      `json:"createdAt,omitzero"`
	Timeline  etcd.ClusterID `json:"timeline,omitzero"`
	Lineage   etcd.ClusterID `json:"lineage,omitzero"`
	Revision  int64          `json:"revision,omitempty"`
	// Size, in bytes, and SHA256 describe the database.
	Size      int64  `json:"size,omitempty"`
	SHA256    string `json:"sha256,omitempty"`
	Encrypted bool   `json:"encrypted,omitempty"`
	// Signed is true if a key that the store trusts has signed the manifest.
	Signed bool `json:"signed,omitempty"`
	// SignatureUnchecked is true if the Job lacks the keys, so that Signed says nothing.
	SignatureUnchecked bool         `json:"signatureUnchecked,omitempty"`
	Verification       Verification `json:"verification,omitempty"`
	EtcdVersion        string       `json:"etcdVersion,omitempty"`
	// WithoutQuorum is true if the cluster had no quorum, so that the backup may lack acknowledged writes.
	WithoutQuorum bool `json:"withoutQuorum,omitempty"`
	// Exempt is true if the store exempts the backup from retention.
	Exempt bool `json:"exempt,omitempty"`
	// Summary lets an EtcdBackup inherit the backup without a Job of its own.
	Summary Summary `json:"summary,omitempty"`
	// Period is set for a backup with which a period of the archive begins. Later backups within that period have none.
	Period *Period `json:"period,omitempty"`
	// DivergedFrom is the end of its timeline's archive, if the backup has another history than that.
	DivergedFrom *Point `json:"divergedFrom,omitempty"`
}
