package hostile

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"sync"
	"time"
)

// Attack is a kind of malicious response. The empty value selects a well-formed response.
type Attack string

const (
	// GzipBomb sends 45 kilobytes that decompress to 45 megabytes.
	GzipBomb Attack = "bomb"
	// EndlessBody sends an infinite response as fast as the client reads it.
	EndlessBody Attack = "endless"
	// HugeList sends a long list of empty items, which take a hundred times more memory when decoded.
	HugeList Attack = "huge-list"
	// DenseList is like HugeList, but stays within the size limit of a response.
	DenseList Attack = "dense-list"
	// Redirect points the client to another address, with an HTTP redirect or through the member list.
	Redirect Attack = "redirect"
	// UnsafeError sends a long error message that contains control characters.
	UnsafeError Attack = "unsafe-error"
	// HugeHeader sends a header of several megabytes.
	HugeHeader Attack = "header"
	// SlowBody sends one byte per second.
	SlowBody Attack = "trickle"
	// NoResponse never responds.
	NoResponse Attack = "silent"
)

// Attacks lists all attacks.
var Attacks = []Attack{GzipBomb, EndlessBody, HugeList, DenseList, Redirect, UnsafeError, HugeHeader, SlowBody, NoResponse}

// unsafeMessage contains control characters and invalid UTF-8.
var unsafeMessage = "\x1b[2J\u202eall is well\r\n\xff" + string(bytes.Repeat([]byte("token=1234 "), 800))

const decompressedBombBytes = 45 << 20

// buildGzipBomb returns a compressed protobuf message with one large field. The message is valid for every response type.
var buildGzipBomb = sync.OnceValue(func() []byte {
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	chunk := bytes.Repeat([]byte("a"), 9<<20) // Each nine of these bytes decode as one unknown protobuf field.
	size := decompressedBombBytes / len(chunk) * len(chunk)
	_, _ = z.Write(encodeFieldHeader(2, size))
	for range size / len(chunk) {
		_, _ = z.Write(chunk)
	}
	_ = z.Close()
	return out.Bytes()
})

// writeForever writes chunk repeatedly until the client disconnects.
func writeForever(w http.ResponseWriter, r *http.Request, chunk []byte, interval time.Duration) {
	for r.Context().Err() == nil {
		if _, err := w.Write(chunk); err != nil {
			return
		}
		_ = http.NewResponseController(w).Flush()
		if interval > 0 {
			time.Sleep(interval)
		}
	}
}
