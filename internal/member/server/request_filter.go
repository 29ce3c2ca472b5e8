package server

import (
	"cmp"
	"context"
	"strconv"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/lib/cgroup"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/membudget"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/peerstatus"
)

// interceptRequest runs the request filter, and behind it HashKV and the hold before MoveLeader. It is one interceptor, because a
// second one made each get 10% slower (make bench BENCH_ONLY=gateway).
func (s *Server) interceptRequest(ctx context.Context, request any, info *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
	switch r := request.(type) {
	case *etcdserverpb.StatusRequest:
		_ = grpc.SetHeader(ctx, metadata.Pairs(etcd.QuorateMetadataKey, "true", etcd.RequestTimeMetadataKey, strconv.FormatInt(int64(s.filter.RequestTime()), 10)))
	case *etcdserverpb.HashKVRequest:
		return s.filter.ServeUnary(ctx, info.FullMethod, r, func(ctx context.Context, _ any) (any, error) { return s.Scanner.ServeHashKV(ctx, r, next) })
	case *etcdserverpb.MoveLeaderRequest:
		return s.filter.ServeUnary(ctx, info.FullMethod, r, func(ctx context.Context, _ any) (any, error) {
			s.prepareMoveLeader(ctx, etcd.MemberID(r.TargetID))
			return next(ctx, r)
		})
	}
	return s.filter.ServeUnary(ctx, info.FullMethod, request, next)
}

// admitWithoutCertificate returns how clients without a certificate are treated now.
func (s *Server) admitWithoutCertificate(plaintext bool) clientconn.Admission {
	return s.filter.Admission(plaintext && s.config.Plaintext == memberapi.PlaintextAnonymous)
}

// IsRemovedOrStopping implements filter.Member.
func (s *Server) IsRemovedOrStopping() bool {
	select {
	case <-s.Server.StoppingNotify():
		return true
	default:
		return s.Server.IsIDRemoved(uint64(s.ID()))
	}
}

// FindFullVolume implements filter.Member.
func (s *Server) FindFullVolume() (etcd.MemberName, bool) { return s.config.Name, s.Space().IsFull() }

// FindNearlyFullVolume implements filter.Member.
func (s *Server) FindNearlyFullVolume(excessBytes int64) (etcd.MemberName, bool) {
	space := s.measureSpace()
	if excessBytes > 0 { // The reserve covers the writes in flight from each member, in the WAL and in the database.
		space.Available -= 2 * excessBytes * int64(len(s.Members()))
	}
	if space.IsNearlyFull() {
		return s.config.Name, true
	}
	return s.shortages.find(peerstatus.VolumeNearlyFull)
}

// FindFullLog implements filter.Member.
func (s *Server) FindFullLog() (etcd.MemberName, bool) {
	if s.monitor.logFull.Load() {
		return s.config.Name, true
	}
	return s.shortages.find(peerstatus.LeaderLogFull)
}

// NoteDefragmentation implements filter.Member.
func (s *Server) NoteDefragmentation() { s.Scanner.NoteDefragmentation() }

// VisitRecords implements filter.Member.
func (s *Server) VisitRecords(first, last int64, visit func(records.Record) bool) error {
	return s.Scanner.VisitRecords(first, last, visit)
}

// ReadKey implements filter.Member.
func (s *Server) ReadKey(key []byte, revision int64) (found *mvccpb.KeyValue, err error) {
	err = s.Scanner.WithBackend(func(etcdline.Backend) { found = etcdline.ReadKey(context.Background(), s.Server, key, revision) })
	return found, err
}

// RecordLargeWrite implements filter.Member.
func (s *Server) RecordLargeWrite(bytes int64) { s.shortages.unpolledBytes.Add(bytes) }

// measureSpaceOfUsers waits until the member has joined, because etcd may replace the database without locking until then.
func (s *Server) measureSpaceOfUsers() {
	if s.HasJoined() && s.Self() != nil {
		s.filter.MeasureSpace(s.Clients.ctx)
	}
}

// UserSpace returns the space that the users with a space limit take. It is empty until the member has joined.
func (s *Server) UserSpace() (memberapi.UserSpace, error) {
	if !s.HasJoined() {
		return memberapi.UserSpace{}, nil
	}

	all, err := s.filter.ListSpace()
	measured := memberapi.UserSpace{UsedBytes: map[string]int64{}}
	for _, space := range all {
		if space.Used != nil {
			measured.UsedBytes[space.User] = *space.Used
		}
	}
	return measured, err
}

// readMemory follows the memory limit, which an in-place resize changes.
func (s *Server) readMemory() int64 {
	return cmp.Or(s.config.ReadMemory, membudget.ReadMemory(cgroup.MemoryLimit()))
}
