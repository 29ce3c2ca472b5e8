package snapshot

import (
	"cmp"
	"context"
	"encoding/binary"
	"maps"
	"net"
	"slices"

	bolt "go.etcd.io/bbolt"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/history"
)

// memberID is the ID of the only member, which is also the leader.
const memberID = 1

// Connect returns a client that reads the snapshot. The caller must close it.
func (f *File) Connect(ctx context.Context) (*keyspace.Client, error) {
	dial := func(ctx context.Context, _ string) (net.Conn, error) { return f.listener.DialContext(ctx) }
	return keyspace.Open(ctx, keyspace.Target{Endpoints: []string{"http://snapshot"}, Dial: dial, NoRateLimit: true})
}

// startServer opens no port, because other users of the machine could connect to it.
func (f *File) startServer() {
	f.server, f.listener = grpc.NewServer(), bufconn.Listen(1<<20)
	s := &service{File: f}
	pb.RegisterAuthServer(f.server, s)
	pb.RegisterKVServer(f.server, s)
	pb.RegisterLeaseServer(f.server, s)
	pb.RegisterMaintenanceServer(f.server, s)
	history.Register(f.server, func(ctx context.Context, request *pb.RangeRequest) (history.Page, error) {
		return history.Search(ctx, s, request)
	})
	go func() { _ = f.server.Serve(f.listener) }()
}

// service implements the requests with which package keyspace reads. All others fail as unimplemented.
type service struct {
	*File
	pb.UnimplementedAuthServer
	pb.UnimplementedKVServer
	pb.UnimplementedLeaseServer
	pb.UnimplementedMaintenanceServer
}

func (s *service) newHeader() *pb.ResponseHeader {
	return &pb.ResponseHeader{MemberId: memberID, Revision: s.Revision}
}

// Range implements pb.KVServer.
func (s *service) Range(_ context.Context, req *pb.RangeRequest) (*pb.RangeResponse, error) {
	revision := cmp.Or(max(0, req.Revision), s.Revision)
	switch {
	case revision > s.Revision:
		return nil, rpctypes.ErrGRPCFutureRev
	case revision < s.compacted:
		return nil, rpctypes.ErrGRPCCompacted
	case req.SortTarget != pb.RangeRequest_KEY, req.SortOrder == pb.RangeRequest_DESCEND,
		req.MinModRevision|req.MaxModRevision|req.MinCreateRevision|req.MaxCreateRevision != 0:
		return nil, status.Error(codes.Unimplemented, "a snapshot is neither sorted nor filtered")
	}
	resp := &pb.RangeResponse{Header: s.newHeader()}
	return resp, s.view(func(tx *bolt.Tx) error {
		bucket := tx.Bucket([]byte(bucketKeys))
		for r := range s.findRange(string(req.Key), cmp.Or(string(req.RangeEnd), string(req.Key)+"\x00"), revision) {
			if resp.Count++; req.CountOnly || req.Limit > 0 && resp.Count > req.Limit {
				resp.More = !req.CountOnly
				continue
			}
			kv := &mvccpb.KeyValue{}
			if proto.Unmarshal(bucket.Get(r.id[:]), kv) != nil || string(kv.Key) != r.key {
				return newDamageError("it has changed since it was opened")
			}
			if req.KeysOnly {
				kv.Value = nil
			}
			resp.Kvs = append(resp.Kvs, kv)
		}
		return nil
	})
}

// Bounds implements history.Database.
func (s *service) Bounds() (compacted, current int64) { return s.compacted, s.Revision }

// VisitRecords implements history.Database.
func (s *service) VisitRecords(ctx context.Context, first, last int64, visit func(history.Record)) error {
	return s.view(func(tx *bolt.Tx) error {
		var kv mvccpb.KeyValue
		cursor := tx.Bucket([]byte(bucketKeys)).Cursor()
		for id, value := cursor.Seek(binary.BigEndian.AppendUint64(nil, uint64(first))); id != nil; id, value = cursor.Next() {
			revision := int64(binary.BigEndian.Uint64(id))
			if revision > last {
				break
			}
			if proto.Unmarshal(value, &kv) != nil {
				return newDamageError("it has changed since it was opened")
			}
			visit(history.Record{Revision: revision, Key: kv.Key, Deleted: len(id) > revisionLength, Size: len(value)})
		}
		return ctx.Err()
	})
}

// Status implements pb.MaintenanceServer.
func (s *service) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	return &pb.StatusResponse{Header: s.newHeader(), Leader: memberID, DbSize: s.Size}, nil
}

// LeaseLeases implements pb.LeaseServer.
func (s *service) LeaseLeases(context.Context, *pb.LeaseLeasesRequest) (*pb.LeaseLeasesResponse, error) {
	resp := &pb.LeaseLeasesResponse{Header: s.newHeader()}
	for _, id := range slices.Sorted(maps.Keys(s.leases)) {
		resp.Leases = append(resp.Leases, &pb.LeaseStatus{ID: id})
	}
	return resp, nil
}

// LeaseTimeToLive implements pb.LeaseServer. A snapshot does not record the remaining time.
func (s *service) LeaseTimeToLive(_ context.Context, req *pb.LeaseTimeToLiveRequest) (*pb.LeaseTimeToLiveResponse, error) {
	l := s.leases[req.ID]
	if l == nil {
		return nil, rpctypes.ErrGRPCLeaseNotFound
	}
	resp := &pb.LeaseTimeToLiveResponse{Header: s.newHeader(), ID: req.ID, TTL: l.grantedTTL, GrantedTTL: l.grantedTTL}
	for _, key := range l.keys {
		resp.Keys = append(resp.Keys, []byte(key))
	}
	return resp, nil
}
