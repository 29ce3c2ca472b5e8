package stream

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"hash"
	"io"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// pageSize is the smallest unit of a database, in bytes. A snapshot is a multiple of it, followed by a SHA-256.
const pageSize = 512

// snapshotDigest checks a snapshot's trailer and computes its checksum in a single pass. It holds back the last 32
// bytes, because the trailer is the SHA-256 of all preceding bytes.
type snapshotDigest struct {
	hash    hash.Hash
	size    int64
	tail    [sha256.Size]byte
	tailLen int
}

func newSnapshotDigest() *snapshotDigest { return &snapshotDigest{hash: sha256.New()} }

// Write implements io.Writer; it cannot fail.
func (d *snapshotDigest) Write(p []byte) (int, error) {
	d.size += int64(len(p))
	if len(p) >= len(d.tail) {
		d.hash.Write(d.tail[:d.tailLen])
		d.hash.Write(p[:len(p)-len(d.tail)])
		d.tailLen = copy(d.tail[:], p[len(p)-len(d.tail):])
		return len(p), nil
	}
	if overflow := d.tailLen + len(p) - len(d.tail); overflow > 0 {
		d.hash.Write(d.tail[:overflow])
		d.tailLen = copy(d.tail[:], d.tail[overflow:d.tailLen])
	}
	d.tailLen += copy(d.tail[d.tailLen:], p)
	return len(p), nil
}

// appendTrailer adds the SHA-256 of all data to the data, and returns it.
func (d *snapshotDigest) appendTrailer() []byte {
	d.hash.Write(d.tail[:d.tailLen])
	trailer := d.hash.Sum(nil)
	d.tailLen = 0
	_, _ = d.Write(trailer)
	return trailer
}

// checkTrailer returns a Damaged error unless the data ends with its own SHA-256.
func (d *snapshotDigest) checkTrailer() error {
	switch {
	case d.size == 0:
		return damagedErrorf("it is empty")
	case d.size%pageSize != sha256.Size || d.size == sha256.Size:
		return damagedErrorf("%d bytes are not a database and its SHA-256: it was cut, or is no snapshot of etcd", d.size)
	case !bytes.Equal(d.hash.Sum(nil), d.tail[:]):
		return damagedErrorf("the SHA-256 at its end is not that of the database before it")
	}
	return nil
}

// finish returns the size and checksum of all data, including the trailer. Write must not be called afterwards.
func (d *snapshotDigest) finish() backupformat.Content {
	d.hash.Write(d.tail[:d.tailLen])
	return backupformat.Content{Size: d.size, SHA256: hex.EncodeToString(d.hash.Sum(nil))}
}

// countingHasher hashes and counts the bytes written to it.
type countingHasher struct {
	hash hash.Hash
	size int64
}

func newCountingHasher() *countingHasher { return &countingHasher{hash: sha256.New()} }

// Write implements io.Writer; it cannot fail.
func (c *countingHasher) Write(p []byte) (int, error) {
	c.size += int64(len(p))
	return c.hash.Write(p)
}

func (c *countingHasher) content() backupformat.Content {
	return backupformat.Content{Size: c.size, SHA256: hex.EncodeToString(c.hash.Sum(nil))}
}

// Compare reads src to the end, and returns a Damaged error unless its size and checksum equal want.
func Compare(src io.Reader, want backupformat.Content) error {
	hasher := newCountingHasher()
	if _, err := io.Copy(hasher, src); err != nil {
		return err
	}
	if got := hasher.content(); got != want {
		return damagedErrorf("%d bytes with SHA-256 %s come back, and %d with %s were sent", got.Size, got.SHA256, want.Size, want.SHA256)
	}
	return nil
}
