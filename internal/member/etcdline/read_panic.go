package etcdline

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"

	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.uber.org/zap"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// ErrReadPanicked omits the cause, which may quote the data of another user.
var ErrReadPanicked = status.Error(codes.Internal, "etcdserver: internal error while reading the database; see the member's log")

// ReportReadPanic returns errClosed if a read of db has panicked because etcd closed it. Otherwise it logs the panic with its stack,
// and returns ErrReadPanicked. The deferred function that recovered cause must call it. db is nil for a read by etcd's auth store.
func ReportReadPanic(s *etcdserver.EtcdServer, db Backend, cause any, errClosed error) error {
	stack := string(debug.Stack())
	if wasClosed(s, db, cause, stack) {
		return errClosed
	}
	s.Logger().Error("a read of the database panicked", zap.Error(fmt.Errorf("%v", cause)), zap.String("stack", stack))
	return ErrReadPanicked
}

// wasClosed relies on etcd's order: it closes a database only after it has announced its stop, or has replaced the database with a
// snapshot from the leader. A defragmentation blocks reads instead.
func wasClosed(s *etcdserver.EtcdServer, db Backend, cause any, stack string) bool {
	select {
	case <-s.StoppingNotify():
		return true
	default:
	}
	if db != nil {
		return db != s.Backend()
	}
	// The auth store keeps a replaced database a little longer than the server does, and does not reveal which one it has.
	_, isRuntimeError := cause.(runtime.Error)
	return isRuntimeError && strings.Contains(stack, etcd.OpenBucketFrame)
}
