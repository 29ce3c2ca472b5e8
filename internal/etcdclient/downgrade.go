package etcdclient

import (
	"context"
	"fmt"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// Downgrade implements Changer. One that is under way already is no error: etcd
// tells so whatever line that goes to, which the caller sees when it looks again.
func (c *client) Downgrade(ctx context.Context, line string) error {
	version := line + ".0"
	err := c.change(ctx, fmt.Sprintf("downgrade the cluster to %s", line), 0, func(ctx context.Context, v voter) error {
		if _, err := v.etcd.Downgrade(ctx, clientv3.DowngradeValidate, version); err != nil {
			return err
		}
		_, err := v.etcd.Downgrade(ctx, clientv3.DowngradeEnable, version)
		return err
	})
	return ignoring(err, rpctypes.ErrDowngradeInProcess)
}

// CancelDowngrade implements Changer.
func (c *client) CancelDowngrade(ctx context.Context) error {
	err := c.change(ctx, "cancel the downgrade of the cluster", 0, func(ctx context.Context, v voter) error {
		_, err := v.etcd.Downgrade(ctx, clientv3.DowngradeCancel, "")
		return err
	})
	return ignoring(err, rpctypes.ErrNoInflightDowngrade)
}
