package job

import (
	"context"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// A cluster is busy above either of these loads. The second also covers reads, and few writes that the backup has made slow.
const (
	maxQuietWritesPerSecond = 30
	// maxQuietRequestsInFlight is a mean: the time of all requests, divided by the time that has passed.
	maxQuietRequestsInFlight = 0.5
	activityInterval         = 500 * time.Millisecond
)

// The rates while the cluster is busy count decoded bytes, and take about the same CPU. They are not lower, because etcd's database
// file grows while it is being read.
const (
	busySaveBytesPerSecond     = 16 << 20
	busyReadBackBytesPerSecond = 64 << 20
)

// yieldingFraction is the divisor for the part of the timeout in which a backup yields. Afterwards it hurries, to finish in time.
const yieldingFraction = 4

// pacer makes a backup yield while the cluster is busy.
type pacer struct {
	yielding     atomic.Bool
	yieldedBytes atomic.Int64
}

// start runs watch until stop is called.
func (p *pacer) start(ctx context.Context, source Source, log *slog.Logger) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() { p.watch(ctx, source) })
	return func() {
		cancel()
		if wg.Wait(); p.yieldedBytes.Load() > 0 {
			log.Info("has read slowly while the cluster was busy", "bytes", p.yieldedBytes.Load())
		}
	}
}

// watch follows the load of the cluster until ctx is done, or the backup has no more time to yield.
func (p *pacer) watch(ctx context.Context, source Source) {
	defer p.yielding.Store(false)
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/yieldingFraction)
		defer cancel()
	}
	var before map[string]etcdclient.Activity
	for beforeTime := time.Now(); ctx.Err() == nil; {
		start := time.Now()
		interval, cancel := context.WithTimeout(ctx, activityInterval)
		if current := source.Activities(interval); len(current) > 0 { // Without an answer, the last verdict stays.
			p.yielding.Store(isBusy(before, current, start.Sub(beforeTime)))
			before, beforeTime = current, start
		}
		<-interval.Done()
		cancel()
	}
}

// isBusy compares the counters of the members that have answered twice.
func isBusy(before, after map[string]etcdclient.Activity, elapsed time.Duration) bool {
	var writes float64
	var requestTime time.Duration
	for endpoint, current := range after {
		if earlier, ok := before[endpoint]; ok {
			writes = max(writes, float64(current.Index)-float64(earlier.Index))
			requestTime += max(0, current.RequestTime-earlier.RequestTime) // A restart resets it.
		}
	}
	return writes > maxQuietWritesPerSecond*elapsed.Seconds() || requestTime.Seconds() > maxQuietRequestsInFlight*elapsed.Seconds()
}

// wrapReader limits src to bytesPerSecond while the backup yields.
func (p *pacer) wrapReader(ctx context.Context, src io.Reader, bytesPerSecond int64) io.Reader {
	return pacedReader{pacer: p, fast: src, slow: stream.NewRateLimit(bytesPerSecond).WrapReader(ctx, src)}
}

type pacedReader struct {
	pacer      *pacer
	fast, slow io.Reader
}

// Read implements io.Reader.
func (r pacedReader) Read(b []byte) (int, error) {
	if !r.pacer.yielding.Load() {
		return r.fast.Read(b)
	}
	n, err := r.slow.Read(b)
	r.pacer.yieldedBytes.Add(int64(n))
	return n, err
}
