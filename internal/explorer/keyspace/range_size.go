package keyspace

import (
	"context"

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
}

const (
	maxRangeWidth = 16
	// pageSize limits the keys of one request, because a non-streaming member also reads their values. A caller that
	// wants fewer keys is skipping from folder to folder.
	pageSize = 100
	// maxRangeDepth limits the length of a range's end, because a request fits only one key of the maximum size.
	maxRangeDepth = 1024
)

func (r *rangeSizer) fetchPage(
	ctx context.Context, m *member, from, end string, want int, opts []clientv3.OpOption,
) (keys []string, cursor string, err error) {
	rangeEnd, limit := r.nextEnd(from, end), min(want, pageSize)
	resp, err := m.Get(ctx, from, append(opts, clientv3.WithRange(rangeEnd), clientv3.WithLimit(int64(limit)))...)
	if status.Code(err) == codes.ResourceExhausted && limit > 1 {
		return r.fetchPage(ctx, m, from, end, max(1, limit/10), opts) // The keys are too large for one response.
	}
	if err != nil {
		return nil, "", err
	}
	keys = appendKeys(keys, resp.Kvs)
	cursor = rangeEnd
	if resp.More {
		cursor = nextKey(keys[len(keys)-1])
	}
	r.adjust(keys, limit, resp.Count > int64(4*limit), resp.Count < int64(limit/2))
	return keys, cursor, nil
}

// adjust sizes the next range, from the first keys of the last range and whether it had too many or too few.
func (r *rangeSizer) adjust(keys []string, want int, tooMany, tooFew bool) {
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
