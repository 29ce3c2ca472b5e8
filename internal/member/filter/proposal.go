package filter

import (
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

const (
	// maxSmallPutBytes admits heartbeats and leader elections while a member is short of space or memory.
	maxSmallPutBytes = 4 << 10
	// maxSmallRequestBytes applies to requests that store no key. It admits a transaction that deletes many keys.
	maxSmallRequestBytes = 64 << 10
)

// proposal describes what a request may add to the raft log. It is zero for reads.
type proposal struct {
	bytes     int64
	storesKey bool
}

func (p proposal) isLarge() bool {
	return p.bytes > maxSmallRequestBytes || p.storesKey && p.bytes > maxSmallPutBytes
}

func describeProposal(message any) proposal {
	switch m := message.(type) {
	case *pb.RangeRequest, *pb.WatchRequest, *pb.LeaseKeepAliveRequest, *pb.LeaseTimeToLiveRequest, *pb.MemberListRequest, *pb.StatusRequest,
		*pb.HashKVRequest, *pb.AuthenticateRequest, *v3electionpb.LeaderRequest, *grpc_health_v1.HealthCheckRequest, *grpc_health_v1.HealthListRequest:
		return proposal{}
	case *wrapperspb.BytesValue: // history.WritersMethod and load.Method
		return proposal{}
	case *pb.TxnRequest:
		if !hasOperation(m, isProposed) {
			return proposal{}
		}
		return proposal{bytes: etcdrpc.EncodedSize(m), storesKey: hasOperation(m, isPut)}
	case *pb.PutRequest, *v3electionpb.ProclaimRequest, *v3electionpb.CampaignRequest, *v3lockpb.LockRequest:
		return proposal{bytes: etcdrpc.EncodedSize(m), storesKey: true}
	default:
		return proposal{bytes: etcdrpc.EncodedSize(m)}
	}
}

func hasOperation(txn *pb.TxnRequest, match func(*pb.RequestOp) bool) bool {
	return slices.ContainsFunc(txn.GetSuccess(), match) || slices.ContainsFunc(txn.GetFailure(), match)
}

// isProposed reports whether etcd sends a transaction with this operation through raft. It does so for any nested transaction.
func isProposed(op *pb.RequestOp) bool { return op.GetRequestRange() == nil }

func isPut(op *pb.RequestOp) bool {
	return op.GetRequestPut() != nil || hasOperation(op.GetRequestTxn(), isPut)
}
