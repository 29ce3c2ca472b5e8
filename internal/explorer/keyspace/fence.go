package keyspace

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// Fence stops all writes. It is the member that an alarm of ours names. No member has such an ID, so the alarm is never
// taken for one that etcd has raised itself, nor for that of somebody else's import.
type Fence uint64

// fences is how the ID of each begins: "quorate", and a byte of its own.
const fences = 0x71756f72617465

// NewFence is one that does not stand yet.
func NewFence() Fence { return Fence(fences<<8 | rand.N[uint64](1<<8)) }

// Fence has the whole cluster refuse writes until Unfence. The member that is asked has done everything that was ever
// acknowledged when this returns, so a snapshot of it lacks none. After an error the fence may stand or not.
//
// etcd has no switch for it but the alarm CORRUPT. Reads, snapshots and changes of members go on, and leases do not expire.
func (c *Client) Fence(ctx context.Context, f Fence) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	raise := &etcdserverpb.AlarmRequest{Action: etcdserverpb.AlarmRequest_ACTIVATE, MemberID: uint64(f), Alarm: etcdserverpb.AlarmType_CORRUPT}
	member := c.members[c.present.Load()]
	if _, err := etcdserverpb.NewMaintenanceClient(member.ActiveConnection()).Alarm(ctx, raise); err != nil {
		return fmt.Errorf("raise the alarm that stops writes: %w", err)
	}
	return nil
}

// Unfence lets writes through again, unless another alarm stops them. It does no harm where there is no such fence.
func (c *Client) Unfence(ctx context.Context, f Fence) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if _, err := c.whole.AlarmDisarm(ctx, &clientv3.AlarmMember{MemberID: uint64(f), Alarm: etcdserverpb.AlarmType_CORRUPT}); err != nil {
		return fmt.Errorf("disarm the alarm that stops writes: %w", err)
	}
	return nil
}

// Fence is what an alarm of ours stands for; false of one that etcd has raised itself.
func (a Alarm) Fence() (Fence, bool) {
	id, err := strconv.ParseUint(a.Member, 16, 64)
	return Fence(id), err == nil && id>>8 == fences
}

// UsersRevision changes with each change of users, roles and rights.
func (c *Client) UsersRevision(ctx context.Context) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	status, err := c.whole.AuthStatus(ctx)
	if err != nil {
		return 0, fmt.Errorf("get etcd's auth status: %w", err)
	}
	return status.AuthRevision, nil
}
