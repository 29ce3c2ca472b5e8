package etcdclient

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// ErrListTooLong means that etcd has more users or roles than fit into one bounded response. etcd cannot list them in pages.
var ErrListTooLong = errors.New("the list is too long")

// Auth reads and changes users and roles through one member. etcd commits each of these requests to its log, so reads are
// linearizable, and should not be used for polling.
type Auth struct{ member *clientv3.Client }

// NewAuth returns a client for the first endpoint of target. The caller must call Close.
func NewAuth(target Target) (*Auth, error) {
	endpoint := target.Endpoints[0]
	member, err := dial(target, endpoint, append(boundedDialOptions(endpoint), grpc.WithChainUnaryInterceptor(withAuthBounds))...)
	if err != nil {
		return nil, err
	}
	return &Auth{member}, nil
}

func withAuthBounds(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
	ctx, cancel := context.WithTimeout(ctx, bounds.EtcdWriteTimeout)
	defer cancel()
	return invoke(ctx, method, req, reply, cc, append(opts, grpc.MaxCallRecvMsgSize(bounds.MaxAuthResponseBytes))...)
}

// Close closes the connection.
func (a *Auth) Close() { _ = a.member.Close() }

// Version returns the ID of the cluster that responds, and the version of its authentication.
func (a *Auth) Version(ctx context.Context) (etcd.ClusterID, etcd.AuthVersion, error) {
	resp, err := a.member.AuthStatus(ctx)
	if err != nil {
		return 0, etcd.AuthVersion{}, fmt.Errorf("auth status: %w", err)
	}
	return etcd.ClusterID(resp.Header.GetClusterId()), etcd.AuthVersion{Enabled: resp.Enabled, Revision: resp.AuthRevision}, nil
}

// List returns the names of all users and roles. The error may wrap ErrListTooLong.
func (a *Auth) List(ctx context.Context) (users, roles []string, err error) {
	userList, err := a.member.UserList(ctx)
	if err != nil {
		return nil, nil, fmt.Errorf("user list: %w", classifyListError(err))
	}
	roleList, err := a.member.RoleList(ctx)
	if err != nil {
		return nil, nil, fmt.Errorf("role list: %w", classifyListError(err))
	}
	return userList.Users, roleList.Roles, nil
}

// classifyListError recognizes gRPC's errors for a response with too many bytes, and for one that boundedCodec rejects.
func classifyListError(err error) error {
	if code := status.Code(err); code == codes.ResourceExhausted || code == codes.Internal && strings.Contains(err.Error(), "failed to unmarshal") {
		return ErrListTooLong
	}
	return err
}

// RolesOf returns the roles of a user. The error may wrap ErrListTooLong.
func (a *Auth) RolesOf(ctx context.Context, user string) ([]string, error) {
	resp, err := a.member.UserGet(ctx, user)
	if err != nil {
		return nil, fmt.Errorf("user get %s: %w", user, classifyListError(err))
	}
	return resp.Roles, nil
}

// PermissionsOf returns the permissions of a role.
func (a *Auth) PermissionsOf(ctx context.Context, role string) ([]etcd.Permission, error) {
	resp, err := a.member.RoleGet(ctx, role)
	if err != nil {
		return nil, fmt.Errorf("role get %s: %w", role, err)
	}
	var permissions []etcd.Permission
	for _, p := range resp.Perm {
		permissions = append(permissions, etcd.Permission{
			Key: string(p.Key), RangeEnd: string(p.RangeEnd), Read: p.PermType != clientv3.PermWrite, Write: p.PermType != clientv3.PermRead,
		})
	}
	return permissions, nil
}

// HasPassword reports whether etcd accepts the password for the user. Authentication must be on.
func (a *Auth) HasPassword(ctx context.Context, user, password string) (bool, error) {
	_, err := a.member.Authenticate(ctx, user, password)
	if err != nil && !errors.Is(err, rpctypes.ErrAuthFailed) && !strings.Contains(err.Error(), etcd.NoPasswordError) {
		return false, fmt.Errorf("check the password of %s: %w", user, err)
	}
	return err == nil, nil
}

// Apply makes one change. The member hashes a password, so a tenant's users do not cost the operator's CPU.
func (a *Auth) Apply(ctx context.Context, c etcd.AuthChange) (err error) {
	switch c.Op {
	case etcd.AuthEnable:
		_, err = a.member.AuthEnable(ctx)
	case etcd.AuthDisable:
		_, err = a.member.AuthDisable(ctx)
	case etcd.UserAdd:
		_, err = a.member.UserAddWithOptions(ctx, c.User, c.Password, &clientv3.UserAddOptions{NoPassword: c.Password == ""})
	case etcd.UserDelete:
		_, err = a.member.UserDelete(ctx, c.User)
	case etcd.UserGrantRole:
		_, err = a.member.UserGrantRole(ctx, c.User, c.Role)
	case etcd.UserRevokeRole:
		_, err = a.member.UserRevokeRole(ctx, c.User, c.Role)
	case etcd.RoleAdd:
		_, err = a.member.RoleAdd(ctx, c.Role)
	case etcd.RoleDelete:
		_, err = a.member.RoleDelete(ctx, c.Role)
	case etcd.GrantPermission:
		_, err = a.member.RoleGrantPermission(ctx, c.Role, c.Permission.Key, c.Permission.RangeEnd, permissionType(c.Permission))
	case etcd.RevokePermission:
		_, err = a.member.RoleRevokePermission(ctx, c.Role, c.Permission.Key, c.Permission.RangeEnd)
	default:
		err = errors.ErrUnsupported
	}
	if err != nil {
		return fmt.Errorf("%s: %w", c, err)
	}
	return nil
}

func permissionType(p etcd.Permission) clientv3.PermissionType {
	switch {
	case !p.Write:
		return clientv3.PermissionType(clientv3.PermRead)
	case !p.Read:
		return clientv3.PermissionType(clientv3.PermWrite)
	default:
		return clientv3.PermissionType(clientv3.PermReadWrite)
	}
}
