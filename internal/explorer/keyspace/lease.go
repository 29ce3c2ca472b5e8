package keyspace

import (
	"context"
	"errors"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// Lease is an etcd lease with its attached keys.
type Lease struct {
	// TTL is the remaining time and GrantedTTL the initial time, both in seconds.
	TTL, GrantedTTL int64
	Keys            []string
}

// ErrNoLease is returned for a lease that has expired or was revoked.
var ErrNoLease = errors.New("there is no such lease")

// WithNewLease grants a lease with a TTL of the given seconds, and calls write with it. It revokes the lease if write
// fails. For 0 seconds, it grants none.
func (c *Client) WithNewLease(ctx context.Context, seconds int64, write func(lease int64) (revision int64, err error)) (revision int64, err error) {
	if seconds == 0 {
		return write(0)
	}
	grantCtx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	lease, err := c.clusterClient.Grant(grantCtx, seconds)
	if err != nil {
		return 0, err
	}
	revision, err = write(int64(lease.ID))
	if err != nil && !errors.Is(err, ErrOutcomeUnknown) { // If the outcome is unknown, the key may exist and need the lease.
		revokeCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
		defer cancel()
		_, _ = c.clusterClient.Revoke(revokeCtx, lease.ID) // If this fails, the lease expires eventually.
	}
	return revision, err
}

// Leases returns the IDs of all leases.
func (c *Client) Leases(ctx context.Context) ([]int64, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	resp, err := c.clusterClient.Leases(ctx)
	if err != nil {
		return nil, err
	}
	var ids []int64
	for _, lease := range resp.Leases {
		ids = append(ids, int64(lease.ID))
	}
	return ids, nil
}

// HasLease reports whether a lease exists. Unlike Lease, it needs no permission for the lease's keys.
func (c *Client) HasLease(ctx context.Context, id int64) (bool, error) {
	_, err := c.readLease(ctx, id)
	if errors.Is(err, ErrNoLease) {
		return false, nil
	}
	return err == nil, err
}

// Lease returns the TTL and the attached keys of a lease, or ErrNoLease.
func (c *Client) Lease(ctx context.Context, id int64) (Lease, error) {
	return c.readLease(ctx, id, clientv3.WithAttachedKeys())
}

func (c *Client) readLease(ctx context.Context, id int64, options ...clientv3.LeaseOption) (Lease, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	resp, err := c.clusterClient.TimeToLive(ctx, clientv3.LeaseID(id), options...)
	if errors.Is(err, rpctypes.ErrLeaseNotFound) || err == nil && resp.TTL < 0 {
		return Lease{}, ErrNoLease
	}
	if err != nil {
		return Lease{}, err
	}
	lease := Lease{TTL: resp.TTL, GrantedTTL: resp.GrantedTTL}
	for _, key := range resp.Keys {
		lease.Keys = append(lease.Keys, string(key))
	}
	return lease, nil
}
