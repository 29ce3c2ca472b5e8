package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// moveLeaderTo returns a function that transfers leadership to the named member. The function retries until that
// member reports itself as the leader.
func moveLeaderTo(t target, name string) func(context.Context, *clientv3.Client) error {
	return func(ctx context.Context, c *clientv3.Client) error {
		for {
			err := t.tryMoveLeader(ctx, c, name)
			if err == nil {
				fmt.Println(name, "leads")
				return nil
			}
			select {
			case <-ctx.Done():
				return fmt.Errorf("let %s lead: %w", name, err)
			case <-time.After(100 * time.Millisecond):
			}
		}
	}
}

// tryMoveLeader returns nil if the named member is already the leader. Otherwise it requests one transfer and returns
// an error, so that the caller checks again.
func (t target) tryMoveLeader(ctx context.Context, c *clientv3.Client, name string) error {
	list, err := c.MemberList(ctx)
	if err != nil {
		return err
	}
	var transferee *etcdserverpb.Member
	for _, m := range list.Members {
		if m.Name == name && len(m.ClientURLs) > 0 {
			transferee = m
		}
	}
	if transferee == nil {
		return fmt.Errorf("there is no started member %s", name)
	}
	status, err := c.Status(ctx, transferee.ClientURLs[0])
	if err != nil || status.Leader == transferee.ID {
		return err
	}
	for _, m := range list.Members {
		if m.ID != status.Leader {
			continue
		}
		// Only the leader accepts this request.
		leader := target{endpoints: strings.Join(m.ClientURLs, ","), tlsDir: t.tlsDir}
		if err := leader.withClient(ctx, func(ctx context.Context, c *clientv3.Client) error {
			_, err := c.MoveLeader(ctx, transferee.ID)
			return err
		}); err != nil {
			return err
		}
		return errors.New("the transfer was requested, but is not confirmed yet")
	}
	return errors.New("there is no leader")
}
