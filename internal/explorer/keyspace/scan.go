package keyspace

import (
	"context"
	"errors"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"golang.org/x/time/rate"
)

// ScanOptions selects the keys and fields that Scan reads.
type ScanOptions struct {
	Prefix string
	// Values includes the values and leases.
	Values bool
	// SurviveCompaction continues at the current revision if the scan's revision is compacted.
	SurviveCompaction bool
	// SkipUnreadable omits the keys that the etcd user may not read. Otherwise they fail the scan.
	SkipUnreadable bool
}

const (
	// scanKeysPerSecond limits the scan rate after the initial burst. Each key creates half a KiB of garbage in
	// etcd. With a million keys, a garbage collection delays writers by a sixth of a second, so collections must stay rare.
	scanKeysPerSecond = 20_000
	// scanBurstKeys is the number of keys read before the rate limit applies. It covers all keys of most clusters.
	scanBurstKeys = 50_000
	// scanBytesPerKey is the amount of data that the rate limit counts as one key.
	scanBytesPerKey = 512
	// scanPauseFactor is the ratio of pause time to the time that etcd spent on a request. A slow response means that
	// other clients are waiting for etcd too.
	scanPauseFactor = 4
	// smallScanKeys is the size up to which round trips matter more than the load on etcd. Such a scan has no pauses,
	// and is not split into narrow ranges.
	smallScanKeys = 10_000
)

// Scan reads all keys under a prefix at one revision, at a rate that does not delay writers. It calls visit with each
// sorted batch, and stops at the first error of visit. It returns the revision, and ErrCompacted if etcd compacts that.
func (c *Client) Scan(ctx context.Context, options ScanOptions, visit func(batch []KeyValue, revision int64) error) (revision int64, err error) {
	s := c.newScanner(options, visit)
	if !options.SkipUnreadable {
		err = s.scanRange(ctx, prefixRange(options.Prefix))
		return s.revision, err
	}
	err = c.withReadableRanges(ctx, options.Prefix, func(ranges []keyRange) error {
		for _, r := range ranges {
			if err := s.scanRange(ctx, r); err != nil {
				return err
			}
		}
		return nil
	})
	return s.revision, err
}

// scanner holds the progress of Scan. The keys before cursor were visited.
type scanner struct {
	view
	ScanOptions
	visit  func(batch []KeyValue, revision int64) error
	pace   pacer
	cursor string
	// unpacedKeys is the number of keys that may still be read before the pacing begins.
	unpacedKeys int
}

func (c *Client) newScanner(options ScanOptions, visit func(batch []KeyValue, revision int64) error) *scanner {
	return &scanner{
		view: view{Client: c, withValues: options.Values}, ScanOptions: options, visit: visit,
		pace: pacer{limiter: rate.NewLimiter(scanKeysPerSecond, scanBurstKeys), fastest: requestTimeout},
	}
}

func (s *scanner) scanRange(ctx context.Context, keys keyRange) error {
	from := max(s.cursor, keys.from)
	r := rangeSizer{minDepth: len(s.Prefix) + 1, depth: len(from) + 1, width: 1, wideKeys: smallScanKeys}
	for isBefore(from, keys.end) {
		start := time.Now()
		kvs, cursor, err := s.fetchScanBatch(ctx, from, keys.end, &r)
		if errors.Is(err, ErrCompacted) && s.SurviveCompaction && s.revision != 0 && s.pinnedRevision == 0 {
			s.revision = 0
			continue
		}
		if err != nil {
			return err
		}
		elapsed, batch, size := time.Since(start), make([]KeyValue, len(kvs)), 0
		for i, kv := range kvs {
			batch[i], size = toKeyValue(kv), size+len(kv.Key)+len(kv.Value)
		}
		if len(batch) > 0 {
			err = s.visit(batch, s.revision)
		}
		if from, s.cursor = cursor, cursor; err != nil || from == keys.end {
			return err
		}
		if s.unpacedKeys -= len(batch); s.noRateLimit || s.unpacedKeys > 0 {
			continue
		}
		if err := s.pace.wait(ctx, max(len(batch), size/scanBytesPerKey), elapsed); err != nil {
			return err
		}
	}
	return nil
}

// fetchScanBatch is like fetchBatch, but first pins the revision by reading a single key, because a canceled stream
// does not report its revision.
func (v *view) fetchScanBatch(ctx context.Context, from, end string, r *rangeSizer) (kvs []*mvccpb.KeyValue, cursor string, err error) {
	if v.revision != 0 {
		return v.fetchBatch(ctx, from, end, maxBatchKeys, r)
	}
	resp, err := v.fetchKey(ctx, from)
	if err != nil {
		return nil, "", err
	}
	return resp.Kvs, nextKey(from), nil
}

// pacer limits the load of one scan.
type pacer struct {
	limiter *rate.Limiter
	keys    int
	// fastest is the duration of the fastest request. It estimates the network's latency, which is no load on etcd.
	fastest time.Duration
}

// pauseAfter records a request, and returns the time to pause before the next one.
func (p *pacer) pauseAfter(keys int, elapsed time.Duration) time.Duration {
	if p.keys, p.fastest = p.keys+keys, min(p.fastest, elapsed); p.keys <= smallScanKeys {
		return 0
	}
	return scanPauseFactor * (elapsed - p.fastest)
}

func (p *pacer) wait(ctx context.Context, keys int, elapsed time.Duration) error {
	if !sleep(ctx, p.pauseAfter(keys, elapsed)) {
		return ctx.Err()
	}
	return p.limiter.WaitN(ctx, min(keys, scanBurstKeys))
}

// sleep waits for duration. It returns false if ctx is done first.
func sleep(ctx context.Context, duration time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(duration):
		return true
	}
}
