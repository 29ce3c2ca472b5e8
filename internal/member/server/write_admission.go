package server

import (
	"context"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// etcd appends every proposal to its WAL, even one that it then rejects for a NOSPACE alarm. So writes for which a
// volume has no room are rejected here, before they are proposed.

const (
	// maxSmallPutBytes admits heartbeats and leader elections while a volume is nearly full.
	maxSmallPutBytes = 4 << 10
	// maxSmallRequestBytes applies to requests that store no key. It admits a transaction that deletes many keys.
	maxSmallRequestBytes = 64 << 10
	// maxAuthNameBytes is the longest key of etcd's database. Each member exits when it applies a user or role with a longer name.
	maxAuthNameBytes = 32 << 10

	// maxInFlightBytes limits the large writes that have passed the check and are not on the disk yet. Others wait.
	maxInFlightBytes = 8 << 20
	// maxInFlightTime is how long a write without a result counts as in flight. Raft may still hold the proposal of a
	// client that has given up, and may have dropped that of a client that still waits.
	maxInFlightTime = time.Second
)

// proposal describes what a request may add to the raft log. It is zero for reads of keys.
type proposal struct {
	bytes     int
	storesKey bool
}

func (p proposal) isLarge() bool {
	return p.bytes > maxSmallRequestBytes || p.storesKey && p.bytes > maxSmallPutBytes
}

func describeProposal(request any) proposal {
	switch r := request.(type) {
	case *pb.RangeRequest:
		return proposal{}
	case *pb.TxnRequest:
		if !hasOperation(r, func(op *pb.RequestOp) bool { return op.GetRequestRange() == nil }) {
			return proposal{}
		}
		return proposal{bytes: encodedSize(r), storesKey: hasOperation(r, isPut)}
	case *pb.PutRequest, *v3electionpb.ProclaimRequest, *v3electionpb.CampaignRequest, *v3lockpb.LockRequest:
		return proposal{bytes: encodedSize(r), storesKey: true}
	default:
		return proposal{bytes: encodedSize(r)}
	}
}

func hasOperation(txn *pb.TxnRequest, match func(*pb.RequestOp) bool) bool {
	return slices.ContainsFunc(txn.GetSuccess(), match) || slices.ContainsFunc(txn.GetFailure(), match)
}

func isPut(op *pb.RequestOp) bool {
	return op.GetRequestPut() != nil || hasOperation(op.GetRequestTxn(), isPut)
}

// newAuthName returns the name of the user or role that a request creates, or "".
func newAuthName(request any) string {
	switch r := request.(type) {
	case *pb.AuthUserAddRequest:
		return r.GetName()
	case *pb.AuthRoleAddRequest:
		return r.GetName()
	default:
		return ""
	}
}

func encodedSize(request any) int {
	switch r := request.(type) {
	case proto.Message:
		return proto.Size(r)
	case interface{ Size() int }: // before etcd 3.7
		return r.Size()
	default:
		return 0
	}
}

// admitRequest serves a request if the volumes have room for it. Reads and small writes take no lock and no system call.
func (s *Server) admitRequest(ctx context.Context, request any, next grpc.UnaryHandler) (any, error) {
	switch p := describeProposal(request); {
	case len(newAuthName(request)) > maxAuthNameBytes:
		return nil, rpctypes.ErrGRPCRequestTooLarge
	case p.storesKey && s.Space().IsFull():
		return nil, newVolumeError(s.config.Name, "all puts")
	case p.isLarge():
		return s.admitLargeWrite(ctx, request, int64(p.bytes), next)
	default:
		return next(ctx, request)
	}
}

func (s *Server) admitLargeWrite(ctx context.Context, request any, bytes int64, next grpc.UnaryHandler) (any, error) {
	weight := min(bytes, maxInFlightBytes)
	if err := s.inFlight.Acquire(ctx, weight); err != nil {
		return nil, status.FromContextError(err).Err()
	}
	expiry := time.AfterFunc(maxInFlightTime, func() { s.inFlight.Release(weight) })
	defer func() {
		if ctx.Err() == nil && expiry.Stop() {
			s.inFlight.Release(weight)
		}
	}()
	name, nearlyFull := s.peers.findNearlyFull()
	space := s.measureSpace()
	if excess := bytes - weight; excess > 0 { // The reserve covers maxInFlightBytes from each member, in the WAL and in the database.
		space.Available -= 2 * excess * int64(len(s.Members()))
	}
	if space.IsNearlyFull() {
		name, nearlyFull = s.config.Name, true
	}
	if nearlyFull {
		return nil, newVolumeError(name, "large writes")
	}
	s.peers.unpolledBytes.Add(bytes)
	return next(ctx, request)
}

// newVolumeError has the code of etcd's "database space exceeded". Its text differs, because a compaction does not help.
func newVolumeError(member etcd.MemberName, rejected string) error {
	return status.Errorf(codes.ResourceExhausted,
		"etcdserver: the volume of member %s is nearly full, so %s are rejected; retry later, or raise spec.storage.size", member, rejected)
}
