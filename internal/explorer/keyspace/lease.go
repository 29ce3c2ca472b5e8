package keyspace

import (
	"context"
	"errors"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// Lease ends its keys unless somebody keeps it alive.
type Lease struct {
	// Seconds are left, of those that it was granted for.
	Seconds, Granted int64
	Keys             []string
}

// ErrNoLease is returned for a lease that has ended.
var ErrNoLease = errors.New("there is no such lease")

// CreateExpiring writes a key that does not exist yet, with a new lease that ends it after so many seconds.
func (c *Client) CreateExpiring(ctx context.Context, key, value string, seconds int64) (revision int64, err error) {
	grantCtx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	lease, err := c.whole.Grant(grantCtx, seconds)
	if err != nil {
		return 0, err
	}
	revision, err = c.Create(ctx, key, value, int64(lease.ID))
	if err != nil && !errors.Is(err, ErrUnclear) { // where that is unclear, the key may be there
		revokeCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
		defer cancel()
		_, _ = c.whole.Revoke(revokeCtx, lease.ID) // it ends by itself, if late
	}
	return revision, err
}

// Leases gives the IDs of all leases.
func (c *Client) Leases(ctx context.Context) ([]int64, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	answer, err := c.whole.Leases(ctx)
	if err != nil {
		return nil, err
	}
	var all []int64
	for _, lease := range answer.Leases {
		all = append(all, int64(lease.ID))
	}
	return all, nil
}

// Lease tells how long a lease lasts, and which keys end with it.
func (c *Client) Lease(ctx context.Context, id int64) (Lease, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	answer, err := c.whole.TimeToLive(ctx, clientv3.LeaseID(id), clientv3.WithAttachedKeys())
	if errors.Is(err, rpctypes.ErrLeaseNotFound) || err == nil && answer.TTL < 0 {
		return Lease{}, ErrNoLease
	}
	if err != nil {
		return Lease{}, err
	}
	lease := Lease{Seconds: answer.TTL, Granted: answer.GrantedTTL}
	for _, key := range answer.Keys {
		lease.Keys = append(lease.Keys, string(key))
	}
	return lease, nil
}
