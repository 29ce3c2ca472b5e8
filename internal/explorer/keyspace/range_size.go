package keyspace

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// reach chooses ranges that have about as many keys as are wanted, from what was found before. A member before etcd 3.7
// counts all keys of a range, whatever the limit; a later one reads ahead until a stream is cancelled.
type reach struct {
	// depth is how many bytes of its first key a range has for its end, the last of them raised by
	// width.
	depth, width int
	// least is the least depth: a byte less would be all that is walked through.
	least int
	// hadFew is true after a range with few keys.
	hadFew bool
}

const (
	widest = 16
	// pageSize is how many keys are asked for: to give them, a member that counts reads their values too. Who wants
	// fewer is leaping from folder to folder.
	pageSize = 100
	// deepest bounds how long an end is: a question has room for one key of the largest size.
	deepest = 1024
)

func (r *reach) page(ctx context.Context, m *member, from, end string, want int, at []clientv3.OpOption) (keys []string, seen string, err error) {
	near, limit := r.end(from, end), min(want, pageSize)
	answer, err := m.Get(ctx, from, append(at, clientv3.WithRange(near), clientv3.WithLimit(int64(limit)))...)
	if status.Code(err) == codes.ResourceExhausted && limit > 1 {
		return r.page(ctx, m, from, end, max(1, limit/10), at) // these keys are huge
	}
	if err != nil {
		return nil, "", err
	}
	keys = appendKeys(keys, answer.Kvs)
	seen = near
	if answer.More {
		seen = next(keys[len(keys)-1])
	}
	r.learn(keys, limit, answer.Count > int64(4*limit), answer.Count < int64(limit/2))
	return keys, seen, nil
}

// learn sets how far the next range reaches, from the first keys of the last one, and whether there were many or few.
func (r *reach) learn(keys []string, want int, many, few bool) {
	again := few && r.hadFew
	r.hadFew = few && !again
	switch {
	case many:
		r.depth, r.width = common(keys[0], next(keys[len(keys)-1]))+1, 1
	case few && r.depth <= r.least:
		r.width = min(2*r.width, widest)
	case few && want < pageSize:
		r.depth, r.width = (r.depth+r.least)/2, 1
	case again: // once, it may be the end of a row of numbers: the next range has as many keys as those before
		r.depth, r.width = r.depth-1, 1
	}
}

// end is where a range from a text on ends, at most at the end of all.
func (r *reach) end(from, end string) string {
	r.depth = min(r.depth, len(from), max(r.least, deepest))
	before, last := from[:r.depth-1], int(from[r.depth-1])+r.width
	near := after(before)
	if last <= 0xff {
		near = before + string([]byte{byte(last)})
	}
	if near == unbounded || !isBefore(near, end) {
		return end
	}
	return near
}

// common is how many bytes two texts begin with alike.
func common(a, b string) int {
	n := 0
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}
