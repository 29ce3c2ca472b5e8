package store

import (
	"bytes"
	"context"
	"errors"
	"io"
)

// Put stores the output of write as one object. The object appears, complete, only if write returns nil and the store
// accepts all data. If the object exists, Put replaces it, or fails with reason Exists if ifAbsent is true. An error
// from write is returned unchanged.
func (s *Store) Put(ctx context.Context, key string, ifAbsent bool, write func(io.Writer) error) error {
	fullKey, err := s.resolveKey(key)
	if err != nil {
		return err
	}

	reader, writer := io.Pipe()
	writeResult := make(chan error, 1)
	go func() {
		err := write(writer)
		_ = writer.CloseWithError(err)
		writeResult <- err
	}()
	putErr := s.translateError(opWrite, key, s.backend.put(ctx, fullKey, ifAbsent, reader))
	// Unblock write if the store has rejected the upload.
	_ = reader.CloseWithError(putErr)
	if err := <-writeResult; err != nil && (putErr == nil || !errors.Is(err, putErr)) {
		return err
	}
	return putErr
}

// PutBytes writes a small object, as Put does.
func (s *Store) PutBytes(ctx context.Context, key string, ifAbsent bool, text []byte) error {
	return s.Put(ctx, key, ifAbsent, func(w io.Writer) error {
		_, err := io.Copy(w, bytes.NewReader(text))
		return err
	})
}

// cancelOnErrorReader cancels the upload before it returns a read error. Otherwise Google's writer would commit the
// partial data as a complete object.
type cancelOnErrorReader struct {
	src    io.Reader
	cancel context.CancelFunc
}

// Read implements io.Reader.
func (r cancelOnErrorReader) Read(p []byte) (int, error) {
	n, err := r.src.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		r.cancel()
	}
	return n, err
}
