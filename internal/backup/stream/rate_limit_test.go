package stream

import (
	"bytes"
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestRateLimit(t *testing.T) {
	content := bytes.Repeat([]byte("0123456789abcdef"), 1<<16) // 1 MiB
	synctest.Test(t, func(t *testing.T) {
		limit := NewRateLimit(256 << 10)
		for i := range 2 { // both readers share the limit
			start := time.Now()
			got, err := io.ReadAll(limit.WrapReader(t.Context(), bytes.NewReader(content)))
			if err != nil || !bytes.Equal(got, content) {
				t.Fatalf("%d bytes came, %v", len(got), err)
			}
			want := 4 * time.Second
			if i == 0 {
				want = 3 * time.Second // the initial burst of bufferSize bytes is not delayed
			}
			if elapsed := time.Since(start).Round(10 * time.Millisecond); elapsed != want {
				t.Errorf("reading %d: 1 MiB at 256 KiB/s took %v, want %v", i, elapsed, want)
			}
		}
	})
	plain := bytes.NewReader(content)
	if got := NewRateLimit(0).WrapReader(t.Context(), plain); got != io.Reader(plain) {
		t.Errorf("without a limit, the reader is wrapped in %T", got)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := io.ReadAll(NewRateLimit(1).WrapReader(ctx, plain)); !errors.Is(err, context.Canceled) {
		t.Errorf("after cancellation: %v", err)
	}
}
