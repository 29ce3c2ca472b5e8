package backupformat

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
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

// Claim states that the manifest of a backup has a certain summary.
type Claim struct {
	Name Name `json:"name"`
	// Digest is the first half of the summary's SHA-256, in base64.
	Digest string `json:"digest"`
}

// ClaimFor returns the claim that the named backup has this summary.
func (s Summary) ClaimFor(name Name) Claim {
	sum := sha256.Sum256([]byte(s))
	return Claim{name, base64.RawStdEncoding.EncodeToString(sum[:sha256.Size/2])}
}
