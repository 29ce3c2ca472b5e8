package keyspace

import (
	"cmp"
	"context"
	"strings"
	"time"

	"golang.org/x/time/rate"
)

// SearchProgress reports the results of one batch of a search.
type SearchProgress struct {
	Keys    []string // Keys are the matches since the previous report.
	Scanned int      // Scanned is the number of keys read so far.
}

// MaxMatches is the number of matches at which a search stops.
const MaxMatches = 1000

const (
	// searchKeysPerSecond limits the scan rate after the initial burst. Each key creates half a KiB of garbage in
	// etcd. With a million keys, a garbage collection delays writers by a sixth of a second, so collections must stay rare.
	searchKeysPerSecond = 20_000
	// searchBurstKeys is the number of keys read before the rate limit applies. It covers all keys of most clusters.
	searchBurstKeys = 50_000
	// searchPauseFactor is the ratio of pause time to read time. A slow response means that other clients are waiting
	// for etcd too.
	searchPauseFactor = 4
)

// Search finds the keys under prefix that contain text, up to MaxMatches. It calls onProgress after each batch.
func (c *Client) Search(ctx context.Context, prefix, text string, onProgress func(SearchProgress)) error {
	var progress SearchProgress
	matchCount, batchStart, limiter := 0, time.Now(), rate.NewLimiter(searchKeysPerSecond, searchBurstKeys)
	err := (&view{Client: c}).walk(ctx, prefix, cmp.Or(prefix, minKey), func(keys []string) string {
		progress.Keys = nil
		for _, key := range keys {
			if strings.Contains(key, text) && matchCount < MaxMatches {
				progress.Keys = append(progress.Keys, key)
				matchCount++
			}
		}
		progress.Scanned += len(keys)
		onProgress(progress)
		if matchCount == MaxMatches || !sleep(ctx, searchPauseFactor*time.Since(batchStart)) || limiter.WaitN(ctx, len(keys)) != nil {
			return stopWalk
		}
		batchStart = time.Now()
		return nextKey(keys[len(keys)-1])
	})
	return cmp.Or(err, ctx.Err())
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
