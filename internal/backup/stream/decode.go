package stream

import (
	"errors"
	"io"
	"strings"

	"filippo.io/age"
	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// maxWindowBytes limits the memory that a zstd frame can make the decoder allocate.
const maxWindowBytes = 8 << 20

// Reader decodes stored data into the plain snapshot. The data is verified only once Read returns io.EOF.
type Reader struct {
	source      *hashingReader
	decoded     io.Reader
	compressed  io.Reader // the input of the zstd decoder, or nil
	close       func()
	plainDigest *snapshotDigest
	// manifest is nil for a plain file, which is verified only by its trailing SHA-256.
	manifest *backupformat.Manifest
	sums     Sums
	err      error

	skipsPlainHash, staysCompressed bool
}

// NewReader returns a Reader that decodes a backup's data from src and compares it with the manifest. Errors have
// reason Damaged if the two do not match, and WrongKey if no identity decrypts the data. Errors from src are returned
// unchanged.
func NewReader(src io.Reader, m backupformat.Manifest, ids Identities) (*Reader, error) {
	r := &Reader{
		source:      &hashingReader{src: src, hasher: newCountingHasher(), maxBytes: m.Stored.Size},
		plainDigest: newSnapshotDigest(), manifest: &m, close: func() {},
	}
	r.decoded = r.source
	// Without compression and encryption, the stored hash equals the plain hash.
	r.source.skipHash = m.Encryption == nil && m.Compression == backupformat.CompressionNone
	if m.Encryption != nil {
		if ids.Empty() {
			return nil, backupformat.WrongKey.Errorf("the snapshot is encrypted for %s, and there is no identity to open it",
				strings.Join(m.Encryption.Recipients, ", "))
		}
		decrypted, err := age.Decrypt(r.source, ids.keys...)
		if err != nil {
			return nil, r.diagnoseDecryptError(err)
		}
		r.decoded = decrypted
	}
	if m.Compression == backupformat.CompressionZstd {
		decoder, err := zstd.NewReader(r.decoded, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxWindow(maxWindowBytes))
		if err != nil {
			return nil, r.classifyError(err)
		}
		r.compressed, r.decoded, r.close = r.decoded, decoder, decoder.Close
	}
	return r, nil
}

// SkipPlainHash saves the SHA-256 of the plain bytes if that of the stored bytes is another pass. The latter, zstd's checksum and the
// sizes are still verified, but not that the manifest has the right plain hash. It must be called before Read.
func (r *Reader) SkipPlainHash() { r.skipsPlainHash = !r.source.skipHash }

// IsCompressed reports whether the data is a backup in zstd.
func (r *Reader) IsCompressed() bool { return r.compressed != nil }

// SkipDecompression makes Read return the decrypted zstd stream, and verify only the stored bytes. The recipient must bound and verify
// the plain ones. It requires IsCompressed, and must be called before Read.
func (r *Reader) SkipDecompression() {
	r.decoded, r.skipsPlainHash, r.staysCompressed = r.compressed, true, true
}

// Read implements io.Reader.
func (r *Reader) Read(p []byte) (int, error) {
	if r.err != nil {
		return 0, r.err
	}
	n, err := r.decoded.Read(p)
	if !r.skipsPlainHash {
		_, _ = r.plainDigest.Write(p[:n])
	} else if !r.staysCompressed {
		r.plainDigest.size += int64(n)
	}
	switch {
	case errors.Is(err, io.EOF) && r.source.err == nil:
		r.err = r.verify()
	case err != nil:
		r.err = r.classifyError(err)
	case r.manifest != nil && r.plainDigest.size > r.manifest.Plain.Size:
		r.err = damagedErrorf("it is longer than the %d bytes of its manifest", r.manifest.Plain.Size)
	}
	return n, r.err
}

// Close releases the decoder. It does not close the source.
func (r *Reader) Close() { r.close() }

// Sums returns the sizes and checksums of the data. It is valid only after Read has returned io.EOF.
func (r *Reader) Sums() Sums { return r.sums }

// verify returns io.EOF if all sizes and checksums match, and an error otherwise.
func (r *Reader) verify() error {
	// zstd stops at the end of its frame. Read the rest, because trailing bytes are also corruption.
	if _, err := io.Copy(io.Discard, r.source); err != nil {
		return r.classifyError(err)
	}
	r.sums.Stored = r.source.hasher.content()
	switch {
	case r.staysCompressed:
		r.sums.Plain = r.manifest.Plain
	case r.skipsPlainHash:
		r.sums.Plain = backupformat.Content{Size: r.plainDigest.size, SHA256: r.manifest.Plain.SHA256}
	default:
		if err := r.plainDigest.checkTrailer(); err != nil {
			return err
		}
		r.sums.Plain = r.plainDigest.finish()
	}
	if r.source.skipHash {
		r.sums.Stored = r.sums.Plain
	}
	if r.manifest == nil {
		return io.EOF
	}
	if r.sums.Stored != r.manifest.Stored {
		return newMismatchError("stored", r.sums.Stored, r.manifest.Stored)
	}
	if r.sums.Plain != r.manifest.Plain {
		return newMismatchError("plain", r.sums.Plain, r.manifest.Plain)
	}
	return io.EOF
}

func newMismatchError(kind string, got, want backupformat.Content) error {
	return damagedErrorf("its %s bytes are %d with SHA-256 %s, and its manifest says %d with %s",
		kind, got.Size, got.SHA256, want.Size, want.SHA256)
}

// classifyError returns the source's error if reading failed. Otherwise the bytes were invalid, and it returns a
// Damaged error.
func (r *Reader) classifyError(err error) error {
	if r.source.err != nil {
		return r.source.err
	}
	return damagedErrorf("%v", err)
}

// diagnoseDecryptError distinguishes a wrong key from corruption. It reads the rest of the data, and blames the key
// only if the stored checksum matches.
func (r *Reader) diagnoseDecryptError(err error) error {
	if _, ok := errors.AsType[*age.NoIdentityMatchError](err); !ok {
		return r.classifyError(err)
	}
	if _, err := io.Copy(io.Discard, r.source); err != nil {
		return r.classifyError(err)
	}
	if got := r.source.hasher.content(); got != r.manifest.Stored {
		return newMismatchError("stored", got, r.manifest.Stored)
	}
	return backupformat.WrongKey.Errorf("none of the identities opens the snapshot, which is encrypted for %s",
		strings.Join(r.manifest.Encryption.Recipients, ", "))
}

// hashingReader hashes the bytes that it reads, fails after more than maxBytes unless that is negative, and records
// the first read error.
type hashingReader struct {
	src      io.Reader
	hasher   *countingHasher
	maxBytes int64
	skipHash bool
	err      error
}

// Read implements io.Reader.
func (s *hashingReader) Read(p []byte) (int, error) {
	if s.err != nil {
		return 0, s.err
	}
	n, err := s.src.Read(p)
	if !s.skipHash {
		_, _ = s.hasher.Write(p[:n])
	}
	if s.maxBytes >= 0 && s.hasher.size > s.maxBytes {
		s.err = damagedErrorf("it is longer in the store than the %d bytes of its manifest", s.maxBytes)
		return 0, s.err
	}
	if err != nil && !errors.Is(err, io.EOF) {
		s.err = err
	}
	return n, err
}

func damagedErrorf(format string, args ...any) error {
	return backupformat.Damaged.Errorf("snapshot is damaged: "+format, args...)
}
