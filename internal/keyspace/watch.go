package keyspace

import (
	"cmp"
	"context"
	"errors"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// Event is a write or a deletion.
type Event struct {
	KeyValue
	Deleted bool
}

// maxWatchAge is how many revisions a watch may begin before the present one. To find those of a prefix, etcd reads all that was
// written since, with the values, while others wait.
const maxWatchAge = 5000

// Watch shows what happens to the keys that begin with a prefix, after a revision; 0 is the present one. One of long ago is
// treated as if it were compacted. It ends with ctx, or with an error.
func (c *Client) Watch(ctx context.Context, prefix string, revision int64, see func([]Event)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if revision > 0 {
		now := view{Client: c}
		if _, err := now.get(ctx, cmp.Or(prefix, first), clientv3.WithKeysOnly()); err != nil {
			return err
		}
		if now.revision-revision > maxWatchAge {
			return ErrCompacted
		}
		revision++
	}
	// With progress, a watch of quiet keys goes on from not long ago when its member ends.
	options := []clientv3.OpOption{clientv3.WithRange(after(prefix)), clientv3.WithRev(revision), clientv3.WithFragment(), clientv3.WithProgressNotify()}
	for answer := range c.whole.Watch(clientv3.WithRequireLeader(ctx), cmp.Or(prefix, first), options...) {
		if err := answer.Err(); errors.Is(err, rpctypes.ErrCompacted) {
			return ErrCompacted
		} else if err != nil {
			return err
		}
		var events []Event
		for _, e := range answer.Events {
			events = append(events, Event{KeyValue: valueOf(e.Kv), Deleted: e.Type == clientv3.EventTypeDelete})
		}
		see(events)
	}
	return ctx.Err()
}
