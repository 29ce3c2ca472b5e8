package restore

import (
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// maxWindowBytes limits the memory that a zstd frame can make the decoder allocate. The backup Job has the same limit.
const maxWindowBytes = 8 << 20

// decompressor decodes a zstd stream of exactly size plain bytes. It refuses any other stream as a corrupt snapshot.
type decompressor struct {
	body          io.Reader
	decoder       *zstd.Decoder
	size, decoded int64
}

func newDecompressor(body io.Reader, size int64) (*decompressor, error) {
	body = io.LimitReader(body, size+size/128+1<<20) // zstd adds less than this to data that it cannot compress.
	decoder, err := zstd.NewReader(body, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(false), zstd.WithDecoderMaxWindow(maxWindowBytes))
	if err != nil {
		return nil, fmt.Errorf("begin to decompress the snapshot: %w", err)
	}
	return &decompressor{body: body, decoder: decoder, size: size}, nil
}

// Read implements io.Reader.
func (d *decompressor) Read(p []byte) (int, error) {
	n, err := d.decoder.Read(p)
	switch d.decoded += int64(n); {
	case d.decoded > d.size:
		err = fmt.Errorf("it unpacks to more than %d bytes", d.size)
	case err == nil:
		return n, nil
	case errors.Is(err, io.EOF) && d.decoded < d.size:
		err = fmt.Errorf("it unpacks to %d bytes and not %d", d.decoded, d.size)
	}
	// Only a complete upload is judged. The sender verifies its checksum at the end, and may miss an earlier response.
	if _, err := io.Copy(io.Discard, d.body); err != nil {
		return 0, err
	}
	if errors.Is(err, io.EOF) {
		return n, io.EOF
	}
	return 0, memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "The compressed snapshot cannot be used: %v.", err)
}
