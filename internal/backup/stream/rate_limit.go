package stream

import (
	"context"
	"fmt"
	"io"

	"golang.org/x/time/rate"
)

// RateLimit limits the combined throughput of all readers that it wraps. The zero value is unlimited. After a pause it
// allows a burst of at most bufferSize bytes.
type RateLimit struct{ limiter *rate.Limiter }

// NewRateLimit returns a limit of bytesPerSecond. Zero or less means no limit.
func NewRateLimit(bytesPerSecond int64) RateLimit {
	if bytesPerSecond <= 0 {
		return RateLimit{}
	}
	return RateLimit{rate.NewLimiter(rate.Limit(bytesPerSecond), bufferSize)}
}

// WrapReader returns a reader that reads src within the limit. Waiting for the limiter fails once ctx is done.
func (l RateLimit) WrapReader(ctx context.Context, src io.Reader) io.Reader {
	if l.limiter == nil {
		return src
	}
	return &rateLimitedReader{ctx: ctx, src: src, limiter: l.limiter}
}

type rateLimitedReader struct {
	ctx     context.Context
	src     io.Reader
	limiter *rate.Limiter
}

// Read implements io.Reader.
func (r *rateLimitedReader) Read(b []byte) (int, error) {
	n, err := r.src.Read(b[:min(len(b), bufferSize)])
	if n > 0 {
		if waitErr := r.limiter.WaitN(r.ctx, n); waitErr != nil && err == nil {
			err = fmt.Errorf("wait for the pace: %w", waitErr)
		}
	}
	return n, err
}
