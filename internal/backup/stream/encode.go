package stream

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"filippo.io/age"
	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// The zstd window and the copy buffer determine the memory use. Both are in bytes.
const (
	zstdWindowSize = 1 << 20
	bufferSize     = 256 << 10
)

// Options selects the compression and encryption of a snapshot.
type Options struct {
	Compression backupformat.Compression
	// Recipients is the zero value if the snapshot is not encrypted.
	Recipients Recipients
}

// Encrypted reports whether any recipients are set.
func (o Options) Encrypted() bool { return len(o.Recipients.keys) > 0 }

// Sums holds the size and checksum of a snapshot before and after encoding.
type Sums struct{ Plain, Stored backupformat.Content }

// Encode reads an etcd snapshot from src, and writes its compressed and encrypted form to dst. It returns a Damaged
// error if the snapshot does not end with its own SHA-256. After an error, the caller must discard the output.
func Encode(dst io.Writer, src io.Reader, o Options) (Sums, error) { return encode(dst, src, o, false) }

// EncodeDatabase is Encode for a database without its SHA-256. The result is the same, because it appends that.
func EncodeDatabase(dst io.Writer, src io.Reader, o Options) (Sums, error) {
	return encode(dst, src, o, true)
}

func encode(dst io.Writer, src io.Reader, o Options, appendsTrailer bool) (Sums, error) {
	plainDigest := newSnapshotDigest()
	storedHasher := newCountingHasher()
	passThrough := o.Compression == backupformat.CompressionNone && !o.Encrypted()
	out, flush := dst, func() error { return nil }
	if !passThrough {
		var err error
		if out, flush, err = newEncoderChain(io.MultiWriter(dst, storedHasher), o); err != nil {
			return Sums{}, err
		}
	}
	if err := copyAndHash(out, plainDigest, src); err != nil {
		return Sums{}, err
	}
	if appendsTrailer {
		if _, err := out.Write(plainDigest.appendTrailer()); err != nil {
			return Sums{}, fmt.Errorf("write snapshot: %w", err)
		}
	}
	if err := plainDigest.checkTrailer(); err != nil {
		return Sums{}, err
	}
	if err := flush(); err != nil {
		return Sums{}, fmt.Errorf("write snapshot: %w", err)
	}
	sums := Sums{Plain: plainDigest.finish(), Stored: storedHasher.content()}
	if passThrough {
		sums.Stored = sums.Plain
	}
	return sums, nil
}

// newEncoderChain returns a writer that compresses and encrypts into dst. flush closes the encoders, which writes
// their buffered data.
func newEncoderChain(dst io.Writer, o Options) (out io.Writer, flush func() error, err error) {
	var closers []io.Closer
	out = dst
	if o.Encrypted() {
		encryptor, err := age.Encrypt(out, o.Recipients.keys...)
		if err != nil {
			return nil, nil, fmt.Errorf("begin to encrypt the snapshot: %w", err)
		}
		out, closers = encryptor, append(closers, encryptor)
	}
	switch o.Compression {
	case backupformat.CompressionNone:
	case backupformat.CompressionZstd:
		compressor, err := zstd.NewWriter(out, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(zstdWindowSize),
			zstd.WithEncoderConcurrency(1))
		if err != nil {
			return nil, nil, fmt.Errorf("begin to compress the snapshot: %w", err)
		}
		out, closers = compressor, append(closers, compressor)
	default:
		return nil, nil, fmt.Errorf("compression %q: want zstd or none", o.Compression)
	}
	return out, func() error {
		for _, c := range slices.Backward(closers) {
			if err := c.Close(); err != nil {
				return err
			}
		}
		return nil
	}, nil
}

// copyAndHash copies src to dst and to plainDigest, which work concurrently. Read errors get the reason SnapshotFailed, so that the
// caller can retry the snapshot.
func copyAndHash(dst io.Writer, plainDigest *snapshotDigest, src io.Reader) error {
	buffer := make([]byte, bufferSize)
	for {
		n, err := io.ReadAtLeast(src, buffer, 1)
		if n > 0 {
			var hashing sync.WaitGroup
			hashing.Go(func() { _, _ = plainDigest.Write(buffer[:n]) })
			_, err := dst.Write(buffer[:n])
			if hashing.Wait(); err != nil {
				return fmt.Errorf("write snapshot: %w", err)
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return backupformat.SnapshotFailed.Errorf("read snapshot: %w", err)
		}
	}
}
