package job

import (
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// The timeout for hashing a member's keys is hashBaseTimeout plus the time that a slow disk needs to read the
// database. A member reads the keys more than once if many of them have changed.
const (
	hashBaseTimeout       = 5 * time.Minute
	minHashBytesPerSecond = 4 << 20
)

// hashFetcher requests the members' key hashes at one revision.
type hashFetcher struct {
	source   Source
	revision int64
	// compacted is true if a compaction happened between two responses.
	compacted bool
	// prefetchEndpoint is the endpoint whose hash was requested in advance. Its response arrives on prefetchResult.
	prefetchEndpoint string
	prefetchResult   chan hashResult
}

type hashResult struct {
	hash etcdclient.HashKV
	err  error
}

// prefetch requests a member's hash in the background, for a later call to fetch.
func (h *hashFetcher) prefetch(ctx context.Context, member etcdclient.MemberStatus) {
	h.prefetchEndpoint, h.prefetchResult = member.Endpoint, make(chan hashResult, 1)
	go func() {
		hash, err := hashKeys(ctx, h.source, member, h.revision)
		h.prefetchResult <- hashResult{hash, err}
	}()
}

// fetch returns a member's hash. A prefetched response is used only once.
func (h *hashFetcher) fetch(ctx context.Context, member etcdclient.MemberStatus) (etcdclient.HashKV, error) {
	var result hashResult
	if member.Endpoint == h.prefetchEndpoint {
		result, h.prefetchEndpoint = <-h.prefetchResult, ""
	} else {
		result.hash, result.err = hashKeys(ctx, h.source, member, h.revision)
	}
	h.compacted = h.compacted || errors.Is(result.err, etcdclient.ErrCompacted)
	return result.hash, result.err
}

// hashKeys requests a member's hash. It retries briefly if the member has not reached the revision yet.
func hashKeys(ctx context.Context, source Source, member etcdclient.MemberStatus, revision int64) (etcdclient.HashKV, error) {
	ctx, cancel := context.WithTimeout(ctx, hashBaseTimeout+time.Duration(member.DatabaseSize/minHashBytesPerSecond)*time.Second)
	defer cancel()
	for attempt := 1; ; attempt++ {
		hash, err := source.HashKV(ctx, member.Endpoint, revision)
		if !errors.Is(err, etcdclient.ErrFutureRevision) || attempt == 5 {
			return hash, err
		}
		select {
		case <-ctx.Done():
			return hash, err
		case <-time.After(200 * time.Millisecond):
		}
	}
}
