package filter

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"go.etcd.io/etcd/server/v3/auth"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/etcdline"
)

// TestPanicWhileReadingAccountsIsLogged makes the filter's own code panic on an auth revision that is too short.
func TestPanicWhileReadingAccountsIsLogged(t *testing.T) {
	t.Parallel()
	runEtcd(t, t.TempDir(), func(e filteredEtcd) {
		tx := e.Server.Backend().BatchTx()
		tx.LockOutsideApply()
		tx.UnsafePut(etcdline.AuthBucket, []byte("authRevision"), []byte{1})
		tx.Unlock()

		if _, err := New(e.Server, Config{}).currentAccounts(); status.Code(err) != codes.Internal {
			t.Errorf("the error is %q, want an internal one", err)
		}
		if logged := fmt.Sprint(e.errors.All()); !strings.Contains(logged, "index out of range") || !strings.Contains(logged, "readAccounts") {
			t.Errorf("the log lacks the panic or its stack: %s", logged)
		}
	})
}

// TestReplacedDatabaseIsNotLogged reads the closed database of another etcd, in place of one that a snapshot has replaced.
func TestReplacedDatabaseIsNotLogged(t *testing.T) {
	t.Parallel()
	var stopped *etcdserver.EtcdServer
	runEtcd(t, t.TempDir(), func(e filteredEtcd) {
		stopped = e.Server
		c := v3client.New(e.Server)
		_, err := c.UserAdd(t.Context(), "root", "password")
		must(t, err)
		_, err = c.UserGrantRole(t.Context(), "root", "root")
		must(t, err)
		_, err = c.AuthEnable(t.Context())
		must(t, err)
	})
	runEtcd(t, t.TempDir(), func(e filteredEtcd) {
		f := New(e.Server, Config{})
		if _, err := f.readAccounts(stopped.Backend()); !errors.Is(err, errDatabaseClosed) {
			t.Errorf("reading the accounts: %v", err)
		}
		store := stopped.AuthStore()
		check := func(user *auth.AuthInfo) (err error) {
			defer f.recoverRead(nil, &err)
			return store.IsRangePermitted(user, []byte("key"), nil)
		}
		if err := check(&auth.AuthInfo{Username: "root", Revision: store.Revision()}); !errors.Is(err, errDatabaseClosed) {
			t.Errorf("checking a permission: %v", err)
		}
		if e.errors.FilterFieldKey("stack").Len() > 0 {
			t.Errorf("the log has %v", e.errors.All())
		}
		if err := check(nil); status.Code(err) != codes.Internal {
			t.Errorf("another nil pointer in the auth store: %v", err)
		}
	})
}
