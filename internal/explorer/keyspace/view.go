package keyspace

import (
	"cmp"
	"context"
	"errors"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// ErrCompacted is returned for a revision whose keys etcd no longer has.
var ErrCompacted = errors.New("this revision was compacted: etcd has only later ones")

// view reads keys at one revision. If revision is 0, that of the Client or of the first response is used.
type view struct {
	*Client
	revision int64
	// withValues makes fetchBatch read values too.
	withValues bool
}

// read runs request as a serializable read on one member. If the member has not reached the revision yet, it retries
// with a linearizable read, which waits for the member to catch up.
func (v *view) read(ctx context.Context, request func(context.Context, *member, ...clientv3.OpOption) error) error {
	v.revision = cmp.Or(v.revision, v.pinnedRevision)
	err := v.withFailover(ctx, func(ctx context.Context, m *member) error {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		err := request(ctx, m, clientv3.WithRev(v.revision), clientv3.WithSerializable())
		if errors.Is(err, rpctypes.ErrFutureRev) {
			err = request(ctx, m, clientv3.WithRev(v.revision))
		}
		return err
	})
	if errors.Is(err, rpctypes.ErrCompacted) {
		return ErrCompacted
	}
	return err
}

// get reads one key, and pins the revision.
func (v *view) get(ctx context.Context, key string, options ...clientv3.OpOption) (resp *clientv3.GetResponse, err error) {
	err = v.read(ctx, func(ctx context.Context, m *member, readOpts ...clientv3.OpOption) error {
		resp, err = m.Get(ctx, key, append(readOpts, options...)...)
		return err
	})
	if err == nil && v.revision == 0 {
		v.revision = resp.Header.GetRevision()
	}
	return resp, err
}
