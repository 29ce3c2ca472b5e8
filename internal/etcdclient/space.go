package etcdclient

import (
	"context"
	"fmt"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/etcd"
)

// Compact implements Changer. It waits until the member that is asked has freed
// the space, if that does not take too long. A revision that is compacted
// already is no error.
func (c *client) Compact(ctx context.Context, revision int64) error {
	err := c.change(ctx, fmt.Sprintf("compact to revision %d", revision), 0, func(ctx context.Context, v voter) error {
		_, err := v.etcd.Compact(ctx, revision, clientv3.WithCompactPhysical())
		return err
	})
	return ignoring(err, rpctypes.ErrCompacted)
}

// DisarmNoSpace implements Changer.
func (c *client) DisarmNoSpace(ctx context.Context, id etcd.MemberID) error {
	return c.disarm(ctx, id, etcdserverpb.AlarmType_NOSPACE)
}

func (c *client) disarm(ctx context.Context, id etcd.MemberID, kind etcdserverpb.AlarmType) error {
	return c.change(ctx, fmt.Sprintf("disarm the %s alarm of %s", kind, id), 0, func(ctx context.Context, v voter) error {
		_, err := v.etcd.AlarmDisarm(ctx, &clientv3.AlarmMember{MemberID: uint64(id), Alarm: kind})
		return err
	})
}
