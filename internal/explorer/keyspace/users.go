package keyspace

import (
	"context"
	"errors"
	"slices"

	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

// User is an etcd user with the permissions of all its roles.
type User struct {
	Roles []string
	// Admin is true for a user with the role root, which allows everything.
	Admin       bool
	Permissions []Permission
	// Incomplete is true if roles or permissions were omitted because they exceed a limit.
	Incomplete bool
}

// Permission allows access to the keys in [Key, End). As in etcd, an empty End selects only Key, and "\x00" means no
// upper bound.
type Permission struct {
	Key, End    string
	Read, Write bool
}

// Prefix returns the prefix that selects the same keys, if there is one. The prefix of all keys is empty.
func (p Permission) Prefix() (prefix string, ok bool) {
	if p.Key <= minKey && p.End == unbounded {
		return "", true
	}
	return p.Key, p.End == prefixEnd(p.Key)
}

// UserList is the state of etcd's authentication.
type UserList struct {
	Enabled bool
	Names   []string
	// OnlySelf is true if the client may not list users. Names then has only its own user.
	OnlySelf bool
}

// These limits apply to one user. etcd has none.
const (
	maxRoles             = 32
	maxPermissions       = 100
	maxPermissionBytes   = 4 << 10
	maxAuthResponseBytes = 1 << 20
)

// Username returns the name under which etcd knows the client: the user of the password, or else the common name of
// the certificate. It is empty without either.
func (c *Client) Username() string { return c.username }

func (t Target) resolveUsername() string {
	if t.Username != "" || t.TLS == nil || len(t.TLS.Certificates) == 0 || t.TLS.Certificates[0].Leaf == nil {
		return t.Username
	}
	return t.TLS.Certificates[0].Leaf.Subject.CommonName
}

// ListUsers returns the users that the client may see. It needs quorum.
func (c *Client) ListUsers(ctx context.Context) (UserList, error) {
	list, err := readAuth(ctx, c, pb.AuthClient.UserList, &pb.AuthUserListRequest{})
	switch {
	case errors.Is(err, rpctypes.ErrPermissionDenied) && c.username != "":
		return UserList{Enabled: true, Names: []string{c.username}, OnlySelf: true}, nil
	case errors.Is(err, rpctypes.ErrUserNotFound):
		return UserList{}, ErrUnknownUser
	case err != nil:
		return UserList{}, err
	}
	status, err := readAuth(ctx, c, pb.AuthClient.AuthStatus, &pb.AuthStatusRequest{})
	return UserList{Enabled: status.GetEnabled(), Names: list.Users}, err
}

// GetUser reads a user and its roles, or returns rpctypes.ErrUserNotFound. Every user may read itself.
func (c *Client) GetUser(ctx context.Context, name string) (User, error) {
	resp, err := readAuth(ctx, c, pb.AuthClient.UserGet, &pb.AuthUserGetRequest{Name: name})
	if err != nil {
		return User{}, err
	}
	user := User{Roles: resp.Roles[:min(len(resp.Roles), maxRoles)], Admin: slices.Contains(resp.Roles, "root"), Incomplete: len(resp.Roles) > maxRoles}
	if user.Admin {
		return user, nil
	}
	for _, name := range user.Roles {
		role, err := readAuth(ctx, c, pb.AuthClient.RoleGet, &pb.AuthRoleGetRequest{Role: name})
		if err != nil && !errors.Is(err, rpctypes.ErrRoleNotFound) { // The role may have been deleted meanwhile.
			return User{}, err
		}
		for _, p := range role.GetPerm() {
			if len(user.Permissions) == maxPermissions || len(p.Key)+len(p.RangeEnd) > maxPermissionBytes {
				user.Incomplete = true
				continue
			}
			user.Permissions = append(user.Permissions, Permission{
				Key: string(p.Key), End: string(p.RangeEnd), Read: p.PermType != authpb.Permission_WRITE, Write: p.PermType != authpb.Permission_READ,
			})
		}
	}
	return user, nil
}

// readAuth calls a read-only method of etcd's Auth service. etcd answers even these through Raft, so each call adds an
// entry to the log.
func readAuth[Request, Response any](
	ctx context.Context, c *Client, method func(pb.AuthClient, context.Context, Request, ...grpc.CallOption) (Response, error), request Request,
) (resp Response, err error) {
	err = c.withFailover(ctx, func(ctx context.Context, m *member) error {
		ctx, cancel := context.WithTimeout(clientv3.WithRequireLeader(ctx), requestTimeout)
		defer cancel()
		resp, err = method(pb.NewAuthClient(m.ActiveConnection()), ctx, request, grpc.MaxCallRecvMsgSize(maxAuthResponseBytes))
		return clientv3.ContextError(ctx, err)
	})
	return resp, err
}
