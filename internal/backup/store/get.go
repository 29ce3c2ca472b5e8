package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
)

// Get opens an object for reading. The caller must close the reader. If the connection breaks, the reader reconnects
// and resumes at the same offset, as long as it makes progress.
func (s *Store) Get(ctx context.Context, key string) (io.ReadCloser, Object, error) {
	return s.GetFile(ctx, key)
}

// File is an open object with random access. It is not safe for concurrent use. A read that does not continue the
// previous one costs a request.
type File interface {
	io.ReadCloser
	io.ReaderAt
}

// GetFile opens an object as Get does, for random access.
func (s *Store) GetFile(ctx context.Context, key string) (File, Object, error) {
	o, err := s.Stat(ctx, key)
	if err != nil {
		return nil, Object{}, err
	}
	r := &resumingReader{ctx: ctx, store: s, key: key, size: o.Size}
	if err := r.connect(); err != nil {
		return nil, Object{}, err
	}
	return r, o, nil
}

// GetBytes reads a small object into memory. It returns an error if the object has more than limit bytes.
func (s *Store) GetBytes(ctx context.Context, key string, limit int64) ([]byte, error) {
	r, o, err := s.Get(ctx, key)
	if err != nil {
		return nil, err
	}
	defer func() { _ = r.Close() }()
	if o.Size > limit {
		return nil, &Error{Reason: Unknown, Message: fmt.Sprintf("cannot read %s, because it has %d bytes, and the limit is %d", s.URL(key), o.Size, limit)}
	}
	return io.ReadAll(r)
}

// maxAttempts limits both the SDKs' attempts for one request and consecutive reconnects that deliver no data.
const maxAttempts = 3

// resumingReader reads an object, and reconnects when the connection breaks.
type resumingReader struct {
	ctx   context.Context
	store *Store
	key   string
	size  int64

	offset int64
	body   io.ReadCloser
	// failures counts the connection failures since data was last received.
	failures int
	err      error
}

func (r *resumingReader) connect() error {
	fullKey, err := r.store.resolveKey(r.key)
	if err != nil {
		return err
	}
	if r.offset == r.size {
		r.body = io.NopCloser(bytes.NewReader(nil))
		return nil
	}
	body, err := r.store.backend.open(r.ctx, fullKey, r.offset)
	if err != nil {
		return r.store.diagnoseError(r.ctx, "read", r.key, withStallCause(r.ctx, err))
	}
	r.body = body
	return nil
}

// Read implements io.Reader. It returns io.EOF at the size that the object had when it was opened.
func (r *resumingReader) Read(p []byte) (int, error) {
	for r.err == nil {
		n, err := r.body.Read(p)
		r.offset += int64(n)
		if n > 0 {
			r.failures = 0
		}
		switch {
		case r.offset > r.size, errors.Is(err, io.EOF) && r.offset == r.size:
			// If the object has grown, the caller's checksum comparison detects it.
			r.err = io.EOF
		case err != nil:
			r.err = r.reconnect(err)
		}
		if n > 0 {
			return n, nil
		}
	}
	return 0, r.err
}

// ReadAt implements io.ReaderAt. It moves the offset of Read.
func (r *resumingReader) ReadAt(p []byte, offset int64) (n int, err error) {
	if offset < 0 || offset >= r.size {
		return 0, io.EOF
	}
	if offset != r.offset {
		_ = r.body.Close()
		r.offset = offset
		r.err = r.connect()
	}
	if n, err = io.ReadFull(r, p); err != nil {
		return n, r.err
	}
	return n, nil
}

// reconnect opens a new connection. It returns cause, translated, if no retry is allowed.
func (r *resumingReader) reconnect(cause error) error {
	if errors.Is(cause, io.EOF) {
		cause = io.ErrUnexpectedEOF
	}
	err := r.store.translateError("read", r.key, withStallCause(r.ctx, cause))
	if r.failures++; r.failures > maxAttempts || r.ctx.Err() != nil || !IsTransient(err) {
		return err
	}
	_ = r.body.Close()
	return r.connect()
}

// Close implements io.Closer.
func (r *resumingReader) Close() error { return r.body.Close() }
