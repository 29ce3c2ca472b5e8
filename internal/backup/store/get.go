package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// Get opens an object for reading, with one request. The caller must close the reader. If the connection breaks, the reader reconnects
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
	r := &resumingReader{ctx: ctx, store: s, key: key}
	o, err := r.connect()
	if err != nil {
		return nil, Object{}, err
	}

	if o.Size <= 0 { // A proxy may have removed the length from the response.
		if o, err = s.Stat(ctx, key); err != nil {
			_ = r.Close()
			return nil, Object{}, err
		}
	}
	o.Key, r.size = key, o.Size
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

// resumingReader reads an object, and reconnects when the connection breaks.
type resumingReader struct {
	ctx   context.Context
	store *Store
	key   string
	size  int64

	offset int64
	body   io.ReadCloser
	// download is the context of body. If the connection has broken, its cause says how.
	download context.Context
	cancel   context.CancelCauseFunc
	// retries is nil unless the connection has broken since data was last received.
	retries *retries
	err     error
}

// connect replaces the body with one that begins at the offset.
func (r *resumingReader) connect() (Object, error) {
	fullKey, err := r.store.resolveKey(r.key)
	if err != nil {
		return Object{}, err
	}

	_ = r.Close()
	r.body = http.NoBody
	r.download, r.cancel = context.WithCancelCause(r.ctx)
	body, o, err := r.store.backend.open(context.WithValue(r.download, downloadKey{}, r.cancel), fullKey, r.offset)
	if err != nil {
		r.cancel(nil)
		return Object{}, r.store.diagnoseError(r.ctx, "read", r.key, err)
	}
	r.body = body
	return o, nil
}

// Read implements io.Reader. It returns io.EOF at the size that the object had when it was opened.
func (r *resumingReader) Read(p []byte) (int, error) {
	for policy := r.store.policy; r.err == nil; {
		attemptedAt := time.Now()
		policy.beginWait()
		n, err := r.body.Read(p)
		policy.endWait()

		if r.offset += int64(n); n > 0 {
			r.retries = nil
			policy.recordProgress()
		}
		switch {
		case r.offset > r.size, err != nil && r.offset == r.size:
			// If the object has grown, the caller's checksum comparison detects it.
			r.err = io.EOF
		case err != nil:
			r.err = r.reconnect(err, attemptedAt)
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
		r.offset = offset
		_, r.err = r.connect()
	}
	if n, err = io.ReadFull(r, p); err != nil {
		return n, r.err
	}
	return n, nil
}

// reconnect opens a new connection. It returns cause, translated, if the policy allows none.
func (r *resumingReader) reconnect(cause error, attemptedAt time.Time) error {
	if errors.Is(cause, io.EOF) {
		cause = io.ErrUnexpectedEOF
	}
	cause = cmp.Or(context.Cause(r.download), cause)
	if r.retries == nil {
		r.retries = r.store.policy.begin()
	}

	failure := classify(cause)
	if !failure.isRepeatable() || r.ctx.Err() != nil || !r.retries.awaitNext(r.ctx, failure, attemptedAt) {
		return r.store.translateError("read", r.key, cmp.Or(r.ctx.Err(), cause))
	}
	_, err := r.connect()
	return err
}

// Close implements io.Closer.
func (r *resumingReader) Close() error {
	if r.body == nil {
		return nil
	}
	defer r.cancel(nil)
	return r.body.Close()
}
