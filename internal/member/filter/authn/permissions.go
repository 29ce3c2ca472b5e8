package authn

import (
	"math"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/auth"

	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// RequireRoot returns etcd's "permission denied" unless the user has the role root now.
func (a *Authenticator) RequireRoot(user string) error {
	found, err := a.findAccount(user)
	if err == nil && !found.IsRoot {
		return rpctypes.ErrGRPCPermissionDenied
	}
	return err
}

// Access is a read or a write of keys.
type Access struct {
	etcdrpc.KeyRange
	IsWrite bool
}

// RequireAccess asks etcd for the user's current permissions, regardless of the age of its token.
func (a *Authenticator) RequireAccess(user string, accesses ...Access) (err error) {
	defer a.recoverRead(nil, &err)

	store, info := a.etcd.AuthStore(), &auth.AuthInfo{Username: user, Revision: math.MaxUint64}
	for _, access := range accesses {
		isPermitted := store.IsRangePermitted
		if access.IsWrite {
			isPermitted = store.IsDeleteRangePermitted
		}
		if len(access.Key) > 0 && isPermitted(info, access.Key, access.End) != nil { // etcd has its own error for an empty key.
			return rpctypes.ErrGRPCPermissionDenied
		}
	}
	return nil
}

// RequireRead is RequireAccess for one read.
func (a *Authenticator) RequireRead(user string, keys etcdrpc.KeyRange) error {
	return a.RequireAccess(user, Access{KeyRange: keys})
}
