package etcdline

import (
	"expvar"
	"reflect"

	"go.etcd.io/etcd/server/v3/etcdserver"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// This file relies on details that etcd does not promise. docs/releasing.md lists them for each new release line.

// ReadRaftStatus returns the status of a member's raft node. etcd exposes it only through expvar, and only for the last
// server that the process started. known is false if that is another member.
func ReadRaftStatus(id etcd.MemberID) (status RaftStatus, known bool) {
	published, ok := expvar.Get("raft.status").(expvar.Func)
	if !ok {
		return status, false
	}
	status, ok = published.Value().(RaftStatus)
	return status, ok && status.ID == uint64(id)
}

// SetLogLimits changes snapshot-count and snapshot-catchup-entries of a running etcd, which reads them each time that
// it has applied entries.
//
// etcd has no lock for them. The race is harmless: each field is one machine word, so a read returns a value that was written.
//
//go:norace
func SetLogLimits(s *etcdserver.EtcdServer, snapshotEntries, catchUpEntries uint64) {
	s.Cfg.SnapshotCount = snapshotEntries
	// etcd first compares this field with the applied index, and then subtracts it. A change in between must not cause an underflow.
	s.Cfg.SnapshotCatchUpEntries = min(catchUpEntries, max(s.Cfg.SnapshotCatchUpEntries, s.AppliedIndex()))
}

func raftNodeOf(s *etcdserver.EtcdServer) reflect.Value {
	return reflect.ValueOf(s).Elem().FieldByName("r")
}

// privatePointer returns the pointer in a private field of a struct, or nil if there is no such field that holds a *T.
func privatePointer[T any](owner reflect.Value, name string) *T {
	if owner.Kind() != reflect.Struct {
		return nil
	}
	field := owner.FieldByName(name)
	if field.Kind() == reflect.Interface {
		field = field.Elem()
	}
	if !field.IsValid() || field.Type() != reflect.TypeFor[*T]() {
		return nil
	}
	return (*T)(field.UnsafePointer())
}
