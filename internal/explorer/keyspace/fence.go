package keyspace

import (
	"context"
	"fmt"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Fence makes the cluster reject writes until Unfence is called. When it returns, the active member has applied every
// acknowledged write, so a snapshot of that member is complete. After an error, the fence may or may not be active.
//
// It raises the CORRUPT alarm, because etcd has no other way to stop writes. Reads, snapshots and membership changes
// still work, and leases do not expire.
func (c *Client) Fence(ctx context.Context, f etcd.Fence) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	request := &etcdserverpb.AlarmRequest{Action: etcdserverpb.AlarmRequest_ACTIVATE, MemberID: uint64(f), Alarm: etcdserverpb.AlarmType_CORRUPT}
	member := c.members[c.activeIndex.Load()]
	if _, err := etcdserverpb.NewMaintenanceClient(member.ActiveConnection()).Alarm(ctx, request); err != nil {
		return fmt.Errorf("raise the alarm that stops writes: %w", err)
	}
	return nil
}

// Unfence allows writes again, unless another alarm blocks them. It has no effect if f is not active.
func (c *Client) Unfence(ctx context.Context, f etcd.Fence) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if _, err := c.clusterClient.AlarmDisarm(ctx, &clientv3.AlarmMember{MemberID: uint64(f), Alarm: etcdserverpb.AlarmType_CORRUPT}); err != nil {
		return fmt.Errorf("disarm the alarm that stops writes: %w", err)
	}
	return nil
}

// Fence returns the fence that raised the alarm, or zero for an alarm that etcd raised itself.
func (a Alarm) Fence() etcd.Fence {
	if a.Name != etcdserverpb.AlarmType_CORRUPT.String() {
		return 0
	}
	return a.Member.Fence()
}

// AuthVersion returns the state of etcd's authentication. Its revision increases with each change to users, roles or permissions.
// It is zero for etcd 3.4, which does not report it.
func (c *Client) AuthVersion(ctx context.Context) (etcd.AuthVersion, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	auth, err := c.clusterClient.AuthStatus(ctx)
	if status.Code(err) == codes.Unimplemented {
		return etcd.AuthVersion{}, nil
	}
	if err != nil {
		return etcd.AuthVersion{}, fmt.Errorf("get etcd's auth status: %w", err)
	}
	return etcd.AuthVersion{Enabled: auth.Enabled, Revision: auth.AuthRevision}, nil
}
