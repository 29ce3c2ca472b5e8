package filter

import (
	"encoding/binary"
	"slices"
	"sync"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/authpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
)

// account is a user in etcd.
type account struct {
	isRoot       bool
	passwordHash string
	password     passwordID
	noPassword   bool // the user was created so that it can never log in
	limits       etcd.UserLimits
}

// accounts holds all users at one auth revision. It is immutable.
type accounts struct {
	revision uint64
	byName   map[string]account
}

// accountCache lets requests find their user without a lock of the database.
type accountCache struct {
	reading sync.Mutex
	last    atomic.Pointer[accounts]
}

// AuthVersion returns the version of the users as this member has applied it.
func (f *Filter) AuthVersion() etcd.AuthVersion {
	store := f.etcd.AuthStore()
	return etcd.AuthVersion{Enabled: store.IsAuthEnabled(), Revision: store.Revision()}
}

// currentAccounts returns the users. Once it returns, etcd's own permission checks see them too.
func (f *Filter) currentAccounts() (*accounts, error) {
	revision := f.etcd.AuthStore().Revision()
	if last := f.accounts.last.Load(); last != nil && last.revision >= revision {
		return last, nil
	}
	f.accounts.reading.Lock()
	defer f.accounts.reading.Unlock()
	if last := f.accounts.last.Load(); last != nil && last.revision >= revision {
		return last, nil
	}
	current, err := f.readAccounts(f.etcd.Backend())
	if err == nil {
		f.accounts.last.Store(current)
	}
	return current, err
}

// readAccounts takes the write lock, because etcd raises the auth revision before a change is visible to readers.
// AuthStore.UserGet is no alternative: in etcd 3.5 it advances the consistent index, which only the apply loop may do.
func (f *Filter) readAccounts(db etcdline.Backend) (_ *accounts, err error) {
	defer f.recoverRead(db, &err)
	tx := db.BatchTx()
	tx.LockOutsideApply()
	defer tx.Unlock()
	all := &accounts{byName: map[string]account{}}
	if _, values := tx.UnsafeRange(etcdline.AuthBucket, []byte("authRevision"), nil, 0); len(values) == 1 {
		all.revision = binary.BigEndian.Uint64(values[0])
	}
	return all, tx.UnsafeForEach(etcdline.UsersBucket, func(name, value []byte) error {
		user := &authpb.User{}
		if err := unmarshal(value, user); err != nil {
			return status.Errorf(codes.Internal, "etcdserver: cannot read the users: %v", err)
		}
		all.byName[string(name)] = account{
			isRoot: slices.Contains(user.Roles, etcd.Root), limits: etcd.LimitsOf(user.Roles),
			passwordHash: string(user.Password), password: newPasswordID(user.Password), noPassword: user.Options != nil && user.Options.NoPassword,
		}
		return nil
	})
}

var errDatabaseClosed = status.Error(codes.Unavailable, "etcdserver: the member is closing or replacing its database")

// recoverRead must be deferred by a function that reads users or roles from db, or with nil through the auth store. etcd panics if it
// has closed the database meanwhile, as it does after receiving a snapshot.
func (f *Filter) recoverRead(db etcdline.Backend, err *error) {
	if cause := recover(); cause != nil {
		*err = etcdline.ReportReadPanic(f.etcd, db, cause, errDatabaseClosed)
	}
}
