package authn

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"go.etcd.io/etcd/server/v3/auth"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/test/bareetcd"
)

// TestPanicWhileReadingAccountsIsLogged makes this package panic on an auth revision that is too short.
func TestPanicWhileReadingAccountsIsLogged(t *testing.T) {
	t.Parallel()
	e, logs := bareetcd.Start(t, t.TempDir())
	defer e.Close()

	tx := e.Server.Backend().BatchTx()
	tx.LockOutsideApply()
	tx.UnsafePut(etcdline.AuthBucket, []byte("authRevision"), []byte{1})
	tx.Unlock()

	if _, err := New(e.Server, nil, 0).CurrentAccounts(); status.Code(err) != codes.Internal {
		t.Errorf("the error is %q, want an internal one", err)
	}
	if logged := fmt.Sprint(logs.All()); !strings.Contains(logged, "index out of range") || !strings.Contains(logged, "readAccounts") {
		t.Errorf("the log lacks the panic or its stack: %s", logged)
	}
}

// TestReplacedDatabaseIsNotLogged reads the closed database of another etcd, in place of one that a snapshot has replaced.
func TestReplacedDatabaseIsNotLogged(t *testing.T) {
	t.Parallel()
	other, _ := bareetcd.Start(t, t.TempDir())
	bareetcd.EnableAuth(t, other)
	stopped := other.Server
	other.Close()

	e, logs := bareetcd.Start(t, t.TempDir())
	defer e.Close()

	a := New(e.Server, nil, 0)
	if _, err := a.readAccounts(stopped.Backend()); !errors.Is(err, errDatabaseClosed) {
		t.Errorf("reading the accounts: %v", err)
	}
	store := stopped.AuthStore()
	check := func(user *auth.AuthInfo) (err error) {
		defer a.recoverRead(nil, &err)
		return store.IsRangePermitted(user, []byte("key"), nil)
	}
	if err := check(&auth.AuthInfo{Username: "root", Revision: store.Revision()}); !errors.Is(err, errDatabaseClosed) {
		t.Errorf("checking a permission: %v", err)
	}
	if logs.FilterFieldKey("stack").Len() > 0 {
		t.Errorf("the log has %v", logs.All())
	}
	if err := check(nil); status.Code(err) != codes.Internal {
		t.Errorf("another nil pointer in the auth store: %v", err)
	}
}
