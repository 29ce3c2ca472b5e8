package keyspace

import (
	"context"
	"errors"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// visitor is given keys in their order, and says from where on it wants more; done, if no more.
type visitor func(keys []string) (from string)

const done = ""

// How many keys are asked for at once: few where a visitor leaps over most of them, and never so many
// that writers wait for it. A key may have a megabyte.
const (
	fewest   = 10
	most     = 1000
	mostSize = 1 << 20
)

// walk shows the keys that begin with a prefix, from a text on. If its revision is compacted meanwhile,
// it goes on with the keys that there are now.
func (v *view) walk(ctx context.Context, prefix, from string, visit visitor) error {
	for {
		at, err := v.walkOnce(ctx, prefix, from, visit)
		if !errors.Is(err, ErrCompacted) {
			return err
		}
		v.revision, from = 0, at
	}
}

// walkOnce also tells how far it came.
func (v *view) walkOnce(ctx context.Context, prefix, from string, visit visitor) (string, error) {
	own, err := v.get(ctx, from, clientv3.WithKeysOnly()) // its answer also tells the revision
	if err != nil {
		return from, err
	}
	keys, seen, end := appendKeys(nil, own.Kvs), next(from), after(prefix)
	r := reach{least: len(prefix) + 1, depth: len(seen), width: 1}
	for want := fewest; ; want = min(2*want, most) {
		ended := seen == end // which may be the text that is before all others: see unbounded
		if len(keys) > 0 {
			wanted := visit(keys)
			if wanted == done {
				return seen, nil
			}
			if wanted > seen && !ended { // it leaps
				want, seen = fewest, wanted
			}
		}
		if ended || !isBefore(seen, end) {
			return seen, nil
		}
		from = seen
		if keys, seen, err = v.some(ctx, from, end, want, &r); err != nil {
			return from, err
		}
	}
}

// some gives the first keys of a range, if there are any, and the text up to which these are all.
func (v *view) some(ctx context.Context, from, end string, want int, r *reach) (keys []string, seen string, err error) {
	err = v.read(ctx, func(ctx context.Context, m *member, at ...clientv3.OpOption) error {
		at = append(at, clientv3.WithKeysOnly())
		if !m.counts.Load() {
			near := end
			if want >= pageSize {
				near = r.end(from, end)
			}
			keys, seen, err = stream(ctx, m, from, near, want, at)
			if err == nil {
				r.learn(keys, want, seen != near, len(keys) < want/2)
			}
			if status.Code(err) != codes.Unimplemented {
				return err
			}
			m.counts.Store(true)
		}
		keys, seen, err = r.page(ctx, m, from, end, want, at)
		return err
	})
	return keys, seen, err
}

// stream takes the first keys of a stream and hangs up. For these etcd counts nothing; its pieces grow,
// beginning with ten keys. It has then read three times as many, unless the range ends before: that was most of what
// writers felt of a search.
func stream(ctx context.Context, m *member, from, end string, want int, at []clientv3.OpOption) (keys []string, seen string, err error) {
	ctx, cancel := context.WithCancel(ctx)
	pieces, err := m.GetStream(ctx, from, append(at, clientv3.WithRange(end))...)
	if err != nil {
		cancel()
		return nil, "", err
	}
	defer func() {
		cancel()
		for range pieces { // the client's goroutine ends with the last one
		}
	}()
	for size := 0; len(keys) < want && size < mostSize; {
		piece, ok := <-pieces
		if !ok {
			return keys, end, nil
		}
		if err := piece.Err(); err != nil {
			return nil, "", err
		}
		keys = appendKeys(keys, piece.Kvs)
		for _, kv := range piece.Kvs {
			size += len(kv.Key)
		}
	}
	return keys, next(keys[len(keys)-1]), nil
}

func appendKeys(keys []string, found []*mvccpb.KeyValue) []string {
	for _, kv := range found {
		keys = append(keys, string(kv.Key))
	}
	return keys
}

// first is the first key that there can be: etcd takes no empty one.
const first = "\x00"

// next is the first text behind a key.
func next(key string) string { return key + "\x00" }

// unbounded is how etcd writes the end of a range that has none.
const unbounded = "\x00"

func isBefore(from, end string) bool { return end == unbounded || from < end }

// after is the first text behind all that begin with a prefix; unbounded, if there is none.
func after(prefix string) string { return clientv3.GetPrefixRangeEnd(prefix) }
