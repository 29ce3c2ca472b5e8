package stream

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"hash"
	"io"
	"strings"
)

// IsDatabase reports whether a file is the database in a member's data directory, which
// has no SHA-256 at its end. Any other file without one was cut.
func IsDatabase(key string) bool { return strings.HasSuffix("/"+key, "/member/snap/db") }

// Database reads the database of a member that does not run as etcd would send it: with
// its SHA-256 at the end.
func Database(from io.Reader) io.Reader { return &database{from: from, hash: sha256.New()} }

type database struct {
	from io.Reader
	hash hash.Hash // nil once its sum is read
}

// Read implements io.Reader.
func (d *database) Read(p []byte) (int, error) {
	n, err := d.from.Read(p)
	if d.hash == nil {
		return n, err
	}
	_, _ = d.hash.Write(p[:n])
	if errors.Is(err, io.EOF) {
		d.from, d.hash, err = bytes.NewReader(d.hash.Sum(nil)), nil, nil
	}
	return n, err
}
