package stream

import (
	"bytes"
	"errors"
	"io"
	"sync"

	"filippo.io/age"
	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// EncodeContent compresses and encrypts data that is no snapshot.
func EncodeContent(dst io.Writer, plain []byte, o Options) error {
	out, flush, err := newEncoderChain(dst, o)
	if err != nil {
		return err
	}
	_, err = out.Write(plain)
	return errors.Join(err, flush())
}

// decoders reuses the windows of zstd, because a restore decodes thousands of small segments.
var decoders = sync.Pool{New: func() any {
	decoder, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindowBytes)) // The options are valid.
	return decoder
}}

// DecodeContent is the inverse of EncodeContent, for data of exactly size bytes. The caller must bound size, and verify
// the checksum of stored. Errors have the reason WrongKey or Damaged.
func DecodeContent(stored []byte, size int64, compression backupformat.Compression, encrypted bool, ids Identities) (plain []byte, err error) {
	var src io.Reader = bytes.NewReader(stored)
	if encrypted {
		src, err = age.Decrypt(src, ids.keys...)
		if _, noMatch := errors.AsType[*age.NoIdentityMatchError](err); noMatch || ids.Empty() {
			return nil, backupformat.WrongKey.Errorf("no identity decrypts it")
		}
	}
	if err == nil && compression == backupformat.CompressionZstd {
		decoder := decoders.Get().(*zstd.Decoder)
		defer decoders.Put(decoder)
		src, err = decoder, decoder.Reset(src)
	}
	if plain = make([]byte, size); err == nil {
		_, err = io.ReadFull(src, plain)
	}
	if err != nil {
		return nil, backupformat.Damaged.Errorf("its content is damaged: %w", err)
	}
	if _, err := io.ReadFull(src, make([]byte, 1)); !errors.Is(err, io.EOF) {
		return nil, backupformat.Damaged.Errorf("its content does not end after %d bytes", size)
	}
	return plain, nil
}
