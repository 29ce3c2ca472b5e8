package keyspace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

// ErrUnknownUser is returned if authentication is enabled, and the client's own user does not exist.
var ErrUnknownUser = fmt.Errorf("%w: etcd has no user for these credentials", rpctypes.ErrPermissionDenied)

// keyRange is the keys in [from, end). end may be unbounded.
type keyRange struct{ from, end string }

func prefixRange(prefix string) keyRange { return keyRange{cmp.Or(prefix, minKey), prefixEnd(prefix)} }

// permissionsLifetime is the longest time until a client notices a wider permission.
const permissionsLifetime = 30 * time.Second

// cachedUser is the client's own user.
type cachedUser struct {
	User
	readAt time.Time
}

// withReadableRanges calls read with the range of prefix. etcd denies a range unless the user may read all of it. In
// that case, read is called again with the readable parts, in order, and must continue where it has stopped. If there
// are none, the denial is returned.
func (c *Client) withReadableRanges(ctx context.Context, prefix string, read func([]keyRange) error) error {
	err := read([]keyRange{prefixRange(prefix)})
	for _, maxAge := range []time.Duration{permissionsLifetime, 0} { // After a second denial, the permissions may have changed.
		if !errors.Is(err, rpctypes.ErrPermissionDenied) || c.username == "" {
			break
		}
		user, userErr := c.getOwnUser(ctx, maxAge)
		if userErr != nil {
			return userErr
		}
		if ranges := findReadableRanges(user.Permissions, prefixRange(prefix)); len(ranges) > 0 {
			err = read(ranges)
		}
	}
	return err
}

func (c *Client) getOwnUser(ctx context.Context, maxAge time.Duration) (User, error) {
	if cached := c.ownUser.Load(); cached != nil && time.Since(cached.readAt) < maxAge {
		return cached.User, nil
	}
	user, err := c.GetUser(ctx, c.username)
	if errors.Is(err, rpctypes.ErrUserNotFound) {
		return User{}, ErrUnknownUser
	}
	if err == nil {
		c.ownUser.Store(&cachedUser{user, time.Now()})
	}
	return user, err
}

// findReadableRanges returns the readable parts of wanted. They are sorted, and do not overlap.
func findReadableRanges(permissions []Permission, wanted keyRange) (ranges []keyRange) {
	for _, p := range slices.SortedFunc(slices.Values(permissions), func(a, b Permission) int { return cmp.Compare(a.Key, b.Key) }) {
		r := keyRange{max(p.Key, wanted.from), cmp.Or(p.End, nextKey(p.Key))}
		if r.end == unbounded || !isBefore(r.end, wanted.end) {
			r.end = wanted.end
		}
		if !p.Read || !isBefore(r.from, r.end) {
			continue
		}
		if ranges, wanted.from = append(ranges, r), r.end; r.end == wanted.end {
			break
		}
	}
	return ranges
}
