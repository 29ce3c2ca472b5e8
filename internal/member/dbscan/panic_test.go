package dbscan

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/etcdline"
)

func TestPanicOfAVisitorIsLogged(t *testing.T) {
	t.Parallel()
	s, logs := startLoggedScanner(t)
	c := v3client.New(s.etcd)
	_, err := c.Put(t.Context(), "key", "value")
	must(t, err)

	err = s.WalkRecords(t.Context(), 0, s.etcd.KV().Rev(), func(records.Record) { panic("a bug") })
	if errors.Is(err, errClosing) || status.Code(err) != codes.Internal {
		t.Errorf("the error is %q, want an internal one", err)
	}
	if logged := fmt.Sprint(logs.All()); !strings.Contains(logged, "a bug") || !strings.Contains(logged, t.Name()+".func") {
		t.Errorf("the log lacks the panic or the visitor's frame: %s", logged)
	}
	_, err = c.Put(t.Context(), "key", "no lock is left")
	must(t, err)
}

// TestStopDuringAReadIsNotLogged stops etcd without closing the scanner first, as etcd does after its removal.
func TestStopDuringAReadIsNotLogged(t *testing.T) {
	t.Parallel()
	s, logs := startLoggedScanner(t)
	err := s.WithBackend(func(db etcdline.Backend) {
		s.etcd.HardStop()
		<-s.etcd.StopNotify()
		db.ReadTx().UnsafeRange(etcdline.KeyBucket, records.RevisionKey(0), records.RevisionKey(9), 0)
	})
	if !errors.Is(err, errClosing) || logs.FilterFieldKey("stack").Len() > 0 {
		t.Errorf("the error is %q, and the log has %v", err, logs.All())
	}
}
