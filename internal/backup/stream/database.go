package stream

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"hash"
	"io"
	"strings"
)

// IsDatabase reports whether key is the database file in a member's data directory, which has no trailing SHA-256. Any
// other file without that trailer is truncated.
func IsDatabase(key string) bool { return strings.HasSuffix("/"+key, "/member/snap/db") }

// AppendChecksum converts the database file of a stopped member into the snapshot that etcd would send, by appending
// its SHA-256.
func AppendChecksum(src io.Reader) io.Reader { return &checksumAppender{src: src, hash: sha256.New()} }

type checksumAppender struct {
	src  io.Reader
	hash hash.Hash // nil once the database has been read
}

// Read implements io.Reader.
func (d *checksumAppender) Read(p []byte) (int, error) {
	n, err := d.src.Read(p)
	if d.hash == nil {
		return n, err
	}
	_, _ = d.hash.Write(p[:n])
	if errors.Is(err, io.EOF) {
		d.src, d.hash, err = bytes.NewReader(d.hash.Sum(nil)), nil, nil
	}
	return n, err
}
