package archive

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"iter"
	"slices"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// Limits of a segment, which also apply to one from a hostile store.
const (
	MaxMarks        = 10_000
	MaxContentBytes = records.MaxBatchBytes + 32<<20
	// MaxStoredBytes allows for the header, and for the overhead of compression and encryption.
	MaxStoredBytes = MaxContentBytes + 4<<20
	maxHeaderBytes = 1 << 20
)

// A stored segment has three lines before its content: magic and formatVersion, the Header as JSON, and the Ed25519 signature of
// those two lines in hexadecimal, which may be empty. Every later format must keep the first line and the key, or an earlier
// release would not notice the segment.
//
// Parse must accept every released version, of which 1 is the first. test/stored has segments of each.
const (
	magic         = "quorate segment "
	formatVersion = "1"
)

// Segment is a decoded segment.
type Segment struct {
	Name     backupformat.SegmentName
	Timeline timeline.Record
	// Previous is the key of the segment that this one continues. It is empty if there is none, or if an early build wrote the segment.
	Previous string
	// Marks is in the order of time. Each has a revision from Name.After to Name.Last.
	Marks []records.Mark
	// Content is the concatenation of the encoded batches from Name.After to Name.Last, without gap or overlap. It may be empty.
	Content []byte
	// Diverged is true for the empty segment with which an archiver records that the members do not continue the archive.
	Diverged bool
}

// Header is the part of a stored segment that can be read without an identity.
type Header struct {
	Key         string                   `json:"key"`
	Timeline    timeline.Record          `json:"timeline"`
	Previous    string                   `json:"previous,omitempty"`
	Marks       []records.Mark           `json:"marks,omitempty"`
	Compression backupformat.Compression `json:"compression"`
	Encrypted   bool                     `json:"encrypted,omitempty"`
	Diverged    bool                     `json:"diverged,omitempty"`
	// ContentBytes is the size of Segment.Content.
	ContentBytes int64 `json:"contentBytes"`
	// SHA256 covers the stored content. A checksum of the plain content would let a reader of the store guess short values.
	SHA256 string `json:"sha256"`
}

// Batches yields the batches of a segment that Decode has returned or Encode has accepted.
func (s Segment) Batches() iter.Seq[records.Batch] {
	return func(yield func(records.Batch) bool) {
		for b, rest, err := records.ConsumeBatch(s.Content); err == nil && yield(b); {
			b, rest, err = records.ConsumeBatch(rest)
		}
	}
}

// Encode returns the object to store at s.Name.Key(). signer may be nil. It fails for a segment that could not be read again.
func (s Segment) Encode(o stream.Options, signer ed25519.PrivateKey) ([]byte, error) {
	h := Header{
		Key: s.Name.Key(), Timeline: s.Timeline, Previous: s.Previous, Marks: s.Marks, Diverged: s.Diverged,
		Compression: o.Compression, Encrypted: o.Encrypted(), ContentBytes: int64(len(s.Content)),
	}
	if err := h.validate(s.Name); err != nil {
		return nil, err
	}
	if err := s.validateContent(); err != nil {
		return nil, err
	}
	content := bytes.NewBuffer(make([]byte, 0, len(s.Content)+len(s.Content)>>8+8<<10)) // The margin usually holds the header too.
	if err := stream.EncodeContent(content, s.Content, o); err != nil {
		return nil, err
	}
	h.SHA256 = fmt.Sprintf("%x", sha256.Sum256(content.Bytes()))
	header, err := json.Marshal(h)
	if err != nil {
		return nil, err
	}
	lines := fmt.Appendf(nil, "%s%s\n%s\n", magic, formatVersion, header)
	if signer != nil {
		lines = hex.AppendEncode(lines, ed25519.Sign(signer, lines))
	}
	return slices.Insert(content.Bytes(), 0, append(lines, '\n')...), nil
}

// Stored is a segment with a valid header and checksum, before decryption.
type Stored struct {
	Header
	name                       backupformat.SegmentName
	signed, signature, content []byte
}

// CheckFormat returns an error with the reason UnknownFormat if an object begins like a segment of another format version.
func CheckFormat(object []byte) error {
	line, _, isComplete := bytes.Cut(object, []byte("\n"))
	if version, isSegment := bytes.CutPrefix(line, []byte(magic)); isSegment && isComplete && string(version) != formatVersion {
		return backupformat.UnknownFormat.Errorf("it has format version %.20q, but this release of Quorate reads only version %s",
			version, formatVersion)
	}
	return nil
}

// Parse reads an untrusted object that was stored under name. Errors have the reason Damaged or UnknownFormat.
func Parse(name backupformat.SegmentName, object []byte) (Stored, error) {
	if err := CheckFormat(object); err != nil {
		return Stored{}, err
	}
	s, lines := Stored{name: name}, bytes.SplitN(object, []byte("\n"), 4)
	if string(lines[0]) != magic+formatVersion || len(lines) < 4 || len(lines[1])+len(lines[2]) > maxHeaderBytes || json.Unmarshal(lines[1], &s.Header) != nil {
		return Stored{}, backupformat.Damaged.Errorf("its header is damaged")
	}
	s.signed, s.content = object[:len(lines[0])+len(lines[1])+2], lines[3]
	s.signature, _ = hex.AppendDecode(nil, lines[2]) // SignedBy rejects a malformed signature.
	if fmt.Sprintf("%x", sha256.Sum256(s.content)) != s.SHA256 {
		return Stored{}, backupformat.Damaged.Errorf("its content does not have the SHA-256 in its header")
	}
	return s, s.validate(name)
}

// SignedBy reports whether the header, and so the name and the content, has a valid signature for the public key.
func (s Stored) SignedBy(key ed25519.PublicKey) bool {
	return len(key) == ed25519.PublicKeySize && ed25519.Verify(key, s.signed, s.signature)
}

// Decode decrypts and validates the content. It allocates ContentBytes. Errors have the reason WrongKey or Damaged.
func (s Stored) Decode(ids stream.Identities) (Segment, error) {
	content, err := stream.DecodeContent(s.content, s.ContentBytes, s.Compression, s.Encrypted, ids)
	if err != nil {
		return Segment{}, err
	}
	segment := Segment{Name: s.name, Timeline: s.Timeline, Previous: s.Previous, Marks: s.Marks, Content: content, Diverged: s.Diverged}
	return segment, segment.validateContent()
}

func (h Header) validate(name backupformat.SegmentName) error {
	_, isValidKey := backupformat.ParseSegmentKey(h.Key)
	switch {
	case !isValidKey || h.Key != name.Key() || h.Timeline.ID != name.Timeline || h.Timeline.Validate() != nil:
		return backupformat.Damaged.Errorf("its header has another name or timeline")
	case h.ContentBytes < 0 || h.ContentBytes > MaxContentBytes || len(h.Marks) > MaxMarks:
		return backupformat.Damaged.Errorf("it has more than %d bytes or %d marks", MaxContentBytes, MaxMarks)
	}
	previous := records.Mark{Revision: name.After}
	for _, mark := range h.Marks {
		if mark.Revision < previous.Revision || mark.Revision > name.Last || mark.UnixMilli < previous.UnixMilli {
			return backupformat.Damaged.Errorf("its mark of revision %d is out of order", mark.Revision)
		}
		previous = mark
	}
	if len(h.Marks) > 0 && previous.UnixMilli != name.Time.UnixMilli() {
		return backupformat.Damaged.Errorf("its name does not have the time of its last mark")
	}
	return nil
}

func (s Segment) validateContent() error {
	reached := s.Name.After
	for rest := s.Content; len(rest) > 0; {
		b, next, err := records.ConsumeBatch(rest)
		if err != nil {
			return backupformat.Damaged.Errorf("%w", err)
		}
		if b.After != reached {
			return backupformat.Damaged.Errorf("its records continue after revision %d instead of %d", b.After, reached)
		}
		reached, rest = b.Last, next
	}
	if reached != s.Name.Last {
		return backupformat.Damaged.Errorf("its records end at revision %d", reached)
	}
	return nil
}
