package backupformat

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
)

// MaxManifestSize is the size of the largest manifest that is read, in bytes.
const MaxManifestSize = 256 << 10

// UnknownFormatError reports a manifest whose format version this build does not know.
type UnknownFormatError struct {
	// Version is the JSON value of formatVersion, which may have any type.
	Version string
	// Release is the version of Quorate that wrote the manifest, or empty if that is unknown.
	Release string
}

// releasePattern admits no text that could pass for advice in a message.
var releasePattern = regexp.MustCompile(`^v?\d{1,4}\.\d{1,4}\.\d{1,4}(-[-.0-9A-Za-z]{1,32})?$`)

// Error implements error. It truncates the version, which is untrusted input.
func (e UnknownFormatError) Error() string {
	return fmt.Sprintf("the manifest has format version %.40s, but this release of Quorate reads only version %d", e.Version, FormatVersion)
}

// Encode returns the manifest as JSON. It returns an error for a manifest that Decode would reject.
func Encode(m Manifest) ([]byte, error) {
	if err := m.Validate(); err != nil {
		return nil, fmt.Errorf("encode manifest: %w", err)
	}
	text, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		return nil, fmt.Errorf("encode manifest: %w", err)
	}
	return append(text, '\n'), nil
}

// Decode parses a manifest strictly: an unknown field, a missing required field or trailing data is an error. For
// another format version, the error wraps an UnknownFormatError.
func Decode(text []byte) (Manifest, error) {
	if len(text) > MaxManifestSize {
		return Manifest{}, fmt.Errorf("decode manifest: %d bytes are more than the %d that a manifest can have", len(text), MaxManifestSize)
	}
	// Read only the versions first, because in another format any field may have another type.
	var format struct {
		FormatVersion *json.RawMessage `json:"formatVersion"`
		ToolVersion   any              `json:"toolVersion"`
	}
	// Unlike the decoder below, Unmarshal rejects trailing data.
	if err := json.Unmarshal(text, &format); err != nil {
		return Manifest{}, fmt.Errorf("decode manifest: %w", err)
	}
	if format.FormatVersion == nil {
		return Manifest{}, errors.New("decode manifest: formatVersion is missing: this is no manifest of a backup")
	}
	if version := string(*format.FormatVersion); version != strconv.Itoa(FormatVersion) {
		release, _ := format.ToolVersion.(string)
		return Manifest{}, fmt.Errorf("decode manifest: %w", UnknownFormatError{version, releasePattern.FindString(release)})
	}
	var m Manifest
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&m); err != nil {
		return Manifest{}, fmt.Errorf("decode manifest: %w", err)
	}
	if err := m.Validate(); err != nil {
		return Manifest{}, fmt.Errorf("decode manifest: %w", err)
	}
	return m, nil
}

// Validate returns an error for the first field that is missing or invalid.
func (m Manifest) Validate() error {
	switch {
	case m.FormatVersion != FormatVersion:
		return UnknownFormatError{Version: strconv.Itoa(m.FormatVersion)}
	case m.EtcdVersion == "":
		return errors.New("etcdVersion is missing")
	case m.Cluster.ID == "":
		return errors.New("cluster.id is missing")
	case m.Member.ID == "":
		return errors.New("member.id is missing")
	case m.Revision < 1 || m.HashKV.Revision != m.Revision:
		return fmt.Errorf("revision %d and hashKV.revision %d: want the same, and not below 1", m.Revision, m.HashKV.Revision)
	case m.CreatedAt.IsZero():
		return errors.New("createdAt is missing")
	case m.Compression != CompressionZstd && m.Compression != CompressionNone:
		return fmt.Errorf("compression %q: want zstd or none", m.Compression)
	case m.Verification != VerificationNone && m.Verification != VerificationHash && m.Verification != VerificationRestore:
		return fmt.Errorf("verification %q: want None, Hash or Restore", m.Verification)
	}
	if err := m.Name.Validate(); err != nil {
		return err
	}
	if err := cmp.Or(m.Encryption.validate(), m.validateTimeline()); err != nil {
		return err
	}
	if err := m.Plain.validate(); err != nil {
		return fmt.Errorf("plain: %w", err)
	}
	if err := m.Stored.validate(); err != nil {
		return fmt.Errorf("stored: %w", err)
	}
	return nil
}

// validateTimeline accepts a manifest without a timeline, which is that of an etcd that Quorate does not manage.
func (m Manifest) validateTimeline() error {
	if reflect.ValueOf(m.Timeline).IsZero() {
		return nil
	}
	if err := m.Timeline.Validate(); err != nil {
		return fmt.Errorf("timeline: %w", err)
	}
	return nil
}

// The prefixes of age's public and private keys.
const agePublicPrefix, agePrivatePrefix = "age1", "AGE-"

func (e *Encryption) validate() error {
	if e == nil {
		return nil
	}
	if e.Type != EncryptionAge {
		return fmt.Errorf("encryption.type %q: want age", e.Type)
	}
	if len(e.Recipients) == 0 {
		return errors.New("encryption.recipients is empty")
	}
	for i, recipient := range e.Recipients {
		// The error must not quote the value, which may be a private key.
		if !strings.HasPrefix(recipient, agePublicPrefix) || strings.Contains(strings.ToUpper(recipient), agePrivatePrefix) {
			return fmt.Errorf("encryption.recipients[%d] is not an age public key, which begins with %q", i, agePublicPrefix)
		}
	}
	return nil
}

func (c Content) validate() error {
	if c.Size < 1 {
		return fmt.Errorf("size %d: want at least 1", c.Size)
	}
	if sum, err := hex.DecodeString(c.SHA256); err != nil || len(sum) != 32 || strings.ToLower(c.SHA256) != c.SHA256 {
		return fmt.Errorf("sha256 %q: want 64 lower-case hexadecimal digits", c.SHA256)
	}
	return nil
}
