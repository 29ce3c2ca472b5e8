package keyspace

import (
	"context"
	"errors"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// ErrCompacted is returned for a revision whose keys etcd no longer has.
var ErrCompacted = errors.New("this revision was compacted: etcd has only later ones")

// view reads keys as they were at one revision: the present one of the first answer, if none is given.
type view struct {
	*Client
	revision int64
}

// read has one member answer by itself, without asking the others. One that has not yet seen the
// revision is given the time to catch up.
func (v *view) read(ctx context.Context, question func(context.Context, *member, ...clientv3.OpOption) error) error {
	err := v.ask(ctx, func(ctx context.Context, m *member) error {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		err := question(ctx, m, clientv3.WithRev(v.revision), clientv3.WithSerializable())
		if errors.Is(err, rpctypes.ErrFutureRev) {
			err = question(ctx, m, clientv3.WithRev(v.revision))
		}
		return err
	})
	if errors.Is(err, rpctypes.ErrCompacted) {
		return ErrCompacted
	}
	return err
}

// get asks for one key, and pins the revision.
func (v *view) get(ctx context.Context, key string, options ...clientv3.OpOption) (answer *clientv3.GetResponse, err error) {
	err = v.read(ctx, func(ctx context.Context, m *member, at ...clientv3.OpOption) error {
		answer, err = m.Get(ctx, key, append(at, options...)...)
		return err
	})
	if err == nil && v.revision == 0 {
		v.revision = answer.Header.GetRevision()
	}
	return answer, err
}
