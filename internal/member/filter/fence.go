package filter

import (
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/filter/pace"
)

const (
	// maxFenceWait is how long a write waits for the end of a move. Clients do not repeat a refused write by themselves.
	maxFenceWait      = 2 * time.Second
	fencePollInterval = 20 * time.Millisecond
)

var (
	errFenced = status.Error(codes.Unavailable,
		"etcdserver: writes are stopped because the cluster is being moved; the request had no effect, retry later")
	errMembership = status.Error(codes.PermissionDenied,
		"etcdserver: Quorate manages the members, and changing them by hand needs a client certificate; use kubectl quorate etcdctl")
	errOwnFence = status.Error(codes.FailedPrecondition,
		"etcdserver: this alarm is the fence of a move, and only the operator changes it; continue or undo the move with kubectl quorate import")
)

// protectMembership lets only clients with a certificate change the member list. After a move, the names and the root password
// of the old etcd lead here, and the upgrade hook of Bitnami's chart removes every member that it does not know.
func (*Filter) protectMembership(r *request) error {
	switch r.message.(type) {
	case *pb.MemberAddRequest, *pb.MemberRemoveRequest, *pb.MemberUpdateRequest, *pb.MemberPromoteRequest:
		if r.caller.CommonName == "" {
			return errMembership
		}
	}
	return nil
}

// protectOwnFence keeps clients from opening a moved cluster while its source may still run, and from fencing it again.
func (f *Filter) protectOwnFence(r *request) error {
	m, ok := r.message.(*pb.AlarmRequest)
	if ok && m.Action != pb.AlarmRequest_GET && f.ownFence != 0 && etcd.Fence(m.MemberID) == f.ownFence {
		return errOwnFence
	}
	return nil
}

// holdWhileFenced lets a write wait until no fence is left, and refuses it if that takes too long. etcd would log the write, and
// answer that the cluster is corrupt. etcd 3.5 would even apply it after a NOSPACE alarm was raised or disarmed.
func (f *Filter) holdWhileFenced(r *request) error {
	if !isStoppedByFence(r) || !f.member.IsFenced(false) {
		return nil
	}
	for deadline := time.Now().Add(pace.WaitBudget(r.ctx, maxFenceWait)); time.Now().Before(deadline); {
		if err := pace.Sleep(r.ctx, fencePollInterval); err != nil || !f.member.IsFenced(false) {
			return err
		}
	}
	return errFenced
}

func isStoppedByFence(r *request) bool {
	switch r.message.(type) {
	case *pb.PutRequest, *pb.DeleteRangeRequest, *pb.CompactionRequest, *pb.LeaseGrantRequest, *pb.LeaseRevokeRequest,
		*v3lockpb.LockRequest, *v3lockpb.UnlockRequest, *v3electionpb.CampaignRequest, *v3electionpb.ProclaimRequest, *v3electionpb.ResignRequest:
		return true
	case *pb.TxnRequest:
		return r.proposal.bytes > 0
	default:
		return false
	}
}
