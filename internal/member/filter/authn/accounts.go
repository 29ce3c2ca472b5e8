package authn

import (
	"bytes"
	"encoding/binary"
	"iter"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/authpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// Account is a user in etcd.
type Account struct {
	IsRoot       bool
	passwordHash string
	password     passwordID
	noPassword   bool // the user was created so that it can never log in
	Limits       etcd.UserLimits
	// WritablePrefixes has the prefixes that count for Limits.SpaceBytes, if that is set. None begins with another.
	WritablePrefixes []string
}

// Accounts holds all users at one auth revision. It is immutable.
type Accounts struct {
	revision uint64
	byName   map[string]Account
}

// Has reports whether a user exists.
func (all *Accounts) Has(name string) bool {
	_, exists := all.byName[name]
	return exists
}

// WithSpaceLimit returns the users that have a space limit, by name.
func (all *Accounts) WithSpaceLimit() iter.Seq2[string, Account] {
	return func(yield func(string, Account) bool) {
		for name, account := range all.byName {
			if account.Limits.SpaceBytes > 0 && !yield(name, account) {
				return
			}
		}
	}
}

// accountCache lets requests find their user without a lock of the database.
type accountCache struct {
	reading sync.Mutex
	last    atomic.Pointer[Accounts]
}

// CurrentAccounts returns the users. Once it returns, etcd's own permission checks see them too.
func (a *Authenticator) CurrentAccounts() (*Accounts, error) {
	revision := a.etcd.AuthStore().Revision()
	if last := a.cache.last.Load(); last != nil && last.revision >= revision {
		return last, nil
	}
	a.cache.reading.Lock()
	defer a.cache.reading.Unlock()
	if last := a.cache.last.Load(); last != nil && last.revision >= revision {
		return last, nil
	}
	current, err := a.readAccounts(a.etcd.Backend())
	if err == nil {
		a.cache.last.Store(current)
	}
	return current, err
}

// readAccounts takes the write lock, because etcd raises the auth revision before a change is visible to readers.
// AuthStore.UserGet is no alternative: in etcd 3.5 it advances the consistent index, which only the apply loop may do.
func (a *Authenticator) readAccounts(db etcdline.Backend) (_ *Accounts, err error) {
	defer a.recoverRead(db, &err)
	tx := db.BatchTx()
	tx.LockOutsideApply()
	defer tx.Unlock()
	all := &Accounts{byName: map[string]Account{}}
	if _, values := tx.UnsafeRange(etcdline.AuthBucket, []byte("authRevision"), nil, 0); len(values) == 1 {
		all.revision = binary.BigEndian.Uint64(values[0])
	}

	readRole := func(name string) []byte {
		_, values := tx.UnsafeRange(etcdline.RolesBucket, []byte(name), nil, 0)
		return slices.Concat(values...)
	}
	return all, tx.UnsafeForEach(etcdline.UsersBucket, func(name, value []byte) (err error) {
		if all.byName[string(name)], err = decodeAccount(value, readRole); err != nil {
			return status.Errorf(codes.Internal, "etcdserver: cannot read the users: %v", err)
		}
		return nil
	})
}

// decodeAccount decodes a user. readRole returns an encoded role, which is empty if it does not exist.
func decodeAccount(encoded []byte, readRole func(name string) []byte) (account Account, err error) {
	user := &authpb.User{}
	if err := etcdrpc.Unmarshal(encoded, user); err != nil {
		return Account{}, err
	}

	account = Account{
		IsRoot: slices.Contains(user.Roles, etcd.Root), Limits: etcd.LimitsOf(user.Roles),
		passwordHash: string(user.Password), password: newPasswordID(user.Password), noPassword: user.Options != nil && user.Options.NoPassword,
	}
	if account.Limits.SpaceBytes > 0 {
		account.WritablePrefixes, err = findWritablePrefixes(user.Roles, readRole)
	}
	return account, err
}

// findWritablePrefixes returns the outermost prefixes that the roles may write. It skips other ranges, which no EtcdUser has.
func findWritablePrefixes(roles []string, readRole func(name string) []byte) ([]string, error) {
	if slices.Contains(roles, etcd.Root) {
		return []string{""}, nil
	}

	const readOnly = 0 // The name of this constant in package authpb differs between releases.
	var prefixes []string
	for _, name := range roles {
		role := &authpb.Role{}
		if err := etcdrpc.Unmarshal(readRole(name), role); err != nil {
			return nil, err
		}
		for _, p := range role.KeyPermission {
			if p.PermType != readOnly && bytes.Equal(p.RangeEnd, etcdrpc.PrefixRange(p.Key).End) {
				prefixes = append(prefixes, string(p.Key))
			}
		}
	}

	slices.Sort(prefixes)
	var outermost []string
	for _, prefix := range prefixes {
		if len(outermost) == 0 || !strings.HasPrefix(prefix, outermost[len(outermost)-1]) {
			outermost = append(outermost, prefix)
		}
	}
	return outermost, nil
}

var errDatabaseClosed = status.Error(codes.Unavailable, "etcdserver: the member is closing or replacing its database")

// recoverRead must be deferred by a function that reads users or roles from db, or with nil through the auth store. etcd panics if it
// has closed the database meanwhile, as it does after receiving a snapshot.
func (a *Authenticator) recoverRead(db etcdline.Backend, err *error) {
	if cause := recover(); cause != nil {
		*err = etcdline.ReportReadPanic(a.etcd, db, cause, errDatabaseClosed)
	}
}

// findAccount returns etcd's "permission denied" if the user does not exist.
func (a *Authenticator) findAccount(name string) (Account, error) {
	all, err := a.CurrentAccounts()
	if err != nil {
		return Account{}, err
	}
	found, exists := all.byName[name]
	if !exists {
		return Account{}, rpctypes.ErrGRPCPermissionDenied
	}
	return found, nil
}
