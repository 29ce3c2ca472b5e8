package backupformat

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"time"
)

// Summary is a manifest as one line of JSON, without its signature and its recipients.
type Summary string

// Summary returns the summary of the manifest.
func (m Manifest) Summary() Summary {
	if m.Signature = nil; m.Encryption != nil {
		m.Encryption = &Encryption{Type: m.Encryption.Type}
	}
	text, _ := json.Marshal(m) // It fails only for a time after the year 9999, which no stored manifest has.
	return Summary(text)
}

// ManifestOf returns the summarized manifest if it describes the referenced backup, and otherwise nil.
// Anyone can write a summary, so it proves nothing until a Job has confirmed its Claim.
func (s Summary) ManifestOf(ref Reference) *Manifest {
	m := &Manifest{}
	if json.Unmarshal([]byte(s), m) != nil || ref.SHA256 == "" || ref != (Reference{m.Name, m.Plain.SHA256}) {
		return nil
	}
	return m
}

// maxClaimSkew is how far a claimed time may be off. The status of an EtcdBackup has only the time at which the operator saw its end.
const maxClaimSkew = time.Minute

// Claim states what the manifest of a backup says, as far as the status of an EtcdBackup shows it.
type Claim struct {
	Name Name `json:"name"`
	// CreatedAt is in seconds since 1970.
	CreatedAt int64 `json:"at"`
	// Digest covers the other fields. It is the first half of a SHA-256, in base64.
	Digest string `json:"digest"`
}

// Claim returns the claim that the store has this manifest.
func (m Manifest) Claim() Claim {
	shown := Manifest{
		Cluster: Cluster{ID: m.Cluster.ID}, EtcdVersion: m.EtcdVersion, Timeline: m.Timeline, Revision: m.Revision, HashKV: m.HashKV,
		Plain: m.Plain, Stored: Content{Size: m.Stored.Size}, ConfirmedBy: m.ConfirmedBy, Verification: m.Verification,
		DurationMillis: m.DurationMillis, SavedMillis: m.SavedMillis, ReadBackMillis: m.ReadBackMillis,
	}
	sum := sha256.Sum256([]byte(shown.Summary()))
	return Claim{m.Name, m.CreatedAt.Unix(), base64.RawStdEncoding.EncodeToString(sum[:sha256.Size/2])}
}

// IsTrueOf reports whether a stored manifest confirms the claim.
func (c Claim) IsTrueOf(m Manifest) bool {
	stored := m.Claim()
	return c.Name == stored.Name && c.Digest == stored.Digest && m.CreatedAt.Sub(time.Unix(c.CreatedAt, 0)).Abs() <= maxClaimSkew
}
