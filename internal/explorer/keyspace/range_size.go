package keyspace

import (
	"context"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// rangeSizer uses earlier results to choose ranges that contain about the wanted number of keys. This matters because
// etcd before 3.7 counts all keys of a range regardless of the limit, and later versions read ahead until the stream
// is canceled.
type rangeSizer struct {
	// The end of a range is the first depth bytes of its start key, with width added to the last byte.
	depth, width int
	// minDepth is the smallest depth. One byte less would cover the entire prefix of the walk.
	minDepth int
	// lastWasSparse is true after a range with few keys.
	lastWasSparse bool
	// wideKeys is the number of keys that may still be read without narrowing the range. Finding the keys with narrow
	// ranges takes dozens of round trips.
	wideKeys int
	// keyBytes is the mean size of a key and its value in the last page, or 0 before the first page.
	keyBytes int
	// oversizedKeys is the number of unread keys of a response that was too large. They are read in small pages.
	oversizedKeys int
}

const (
	maxRangeWidth = 16
	// pageSize limits the keys of one request, because a non-streaming member also reads their values. A caller that
	// wants fewer keys is skipping from folder to folder.
	pageSize = 100
	// widePageSize replaces pageSize in a small scan of keys. It is the page size of Kubernetes clients.
	widePageSize = 500
	// maxRangeDepth limits the length of a range's end, because a request fits only one key of the maximum size.
	maxRangeDepth = 1024
)

// pageLimit returns the largest number of keys for the next page.
func (r *rangeSizer) pageLimit(withValues bool) int {
	switch {
	case withValues && r.keyBytes == 0:
		return minBatchKeys
	case withValues && r.oversizedKeys > 0:
		return min(minBatchKeys, 1+maxBatchBytes/r.keyBytes)
	case withValues:
		return min(pageSize, 1+maxBatchBytes/r.keyBytes)
	case r.wideKeys > 0:
		return widePageSize
	}
	return pageSize
}

func (r *rangeSizer) fetchPage(
	ctx context.Context, m *member, from, end string, limit int, opts []clientv3.OpOption,
) (kvs []*mvccpb.KeyValue, cursor string, err error) {
	rangeEnd := r.nextEnd(from, end)
	resp, err := m.Get(limitResponse(ctx, limit), from, append(opts, clientv3.WithRange(rangeEnd), clientv3.WithLimit(int64(limit)))...)
	if status.Code(err) == codes.ResourceExhausted && limit > 1 {
		r.oversizedKeys = max(r.oversizedKeys, limit)
		return r.fetchPage(ctx, m, from, end, max(1, limit/10), opts) // The keys are too large for one response.
	}
	if err != nil {
		return nil, "", err
	}
	keys, size := appendKeys(nil, resp.Kvs), 0
	for i, kv := range resp.Kvs {
		size += len(kv.Key) + len(kv.Value)
		r.keyBytes = size / (i + 1)
	}
	if resp.Count > int64(r.wideKeys) {
		r.wideKeys = 0 // The member would count all these keys again for each page.
	}
	cursor = rangeEnd
	if resp.More {
		cursor = nextKey(keys[len(keys)-1])
	}
	r.adjust(keys, limit, resp.Count > int64(4*limit), resp.Count < int64(max(1, limit/2)))
	return resp.Kvs, cursor, nil
}

// adjust sizes the next range, from the first keys of the last range and whether it had too many or too few.
func (r *rangeSizer) adjust(keys []string, want int, tooMany, tooFew bool) {
	r.wideKeys -= len(keys)
	r.oversizedKeys -= len(keys)
	sparseTwice := tooFew && r.lastWasSparse
	r.lastWasSparse = tooFew && !sparseTwice
	switch {
	case tooMany:
		r.depth, r.width = commonPrefixLength(keys[0], nextKey(keys[len(keys)-1]))+1, 1
	case tooFew && r.depth <= r.minDepth:
		r.width = min(2*r.width, maxRangeWidth)
	case tooFew && want < pageSize:
		r.depth, r.width = (r.depth+r.minDepth)/2, 1
	case sparseTwice: // A single sparse range may only be the end of a numeric sequence, and the next range may be dense again.
		r.depth, r.width = r.depth-1, 1
	}
}

// nextEnd returns the end of the range that starts at from. It is never after end.
func (r *rangeSizer) nextEnd(from, end string) string {
	if r.wideKeys > 0 {
		return end
	}
	r.depth = min(r.depth, len(from), max(r.minDepth, maxRangeDepth))
	prefix, lastByte := from[:r.depth-1], int(from[r.depth-1])+r.width
	rangeEnd := prefixEnd(prefix)
	if lastByte <= 0xff {
		rangeEnd = prefix + string([]byte{byte(lastByte)})
	}
	if rangeEnd == unbounded || !isBefore(rangeEnd, end) {
		return end
	}
	return rangeEnd
}

func commonPrefixLength(a, b string) int {
	n := 0
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}
