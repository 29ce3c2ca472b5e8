package filter

import (
	"context"
	"math"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// maxHold ends a hold if no new leader appears. It covers the half second for which the leader waits for the other members, and
// the default election timeout, after which raft abandons a transfer and accepts proposals again.
const maxHold = 1500 * time.Millisecond

// allProposals is the size of Filter.proposals. A proposal in flight takes 1, and a hold takes all. The semaphore serves its
// callers in order, so a hold delays new proposals while it still waits for those in flight.
const allProposals = math.MaxInt64

// HoldProposals delays new proposals until this member sees a new leader, or for maxHold. The result is closed when the
// proposals in flight have finished, or when the hold ends.
//
// A raft leader drops proposals while it transfers its leadership, and does not tell the follower that has forwarded one.
// That client would wait seven seconds for an error, and could not know whether its write had an effect.
func (f *Filter) HoldProposals() <-chan struct{} {
	ctx, cancel := context.WithTimeout(context.Background(), maxHold)
	leaderChanged, drained := f.etcd.LeaderChangedNotify(), make(chan struct{})
	go func() {
		defer cancel()
		select {
		case <-leaderChanged:
		case <-ctx.Done():
		}
	}()
	go func() {
		err := f.proposals.Acquire(ctx, allProposals)
		if close(drained); err == nil {
			<-ctx.Done()
			f.proposals.Release(allProposals)
		}
	}()
	return drained
}

// beginProposal waits for the end of a hold. Unless it fails, the caller must call endProposal.
func (f *Filter) beginProposal(ctx context.Context) error {
	return status.FromContextError(f.proposals.Acquire(ctx, 1)).Err()
}

func (f *Filter) endProposal() { f.proposals.Release(1) }

// isHeld reports whether a hold applies to a request, which it does if etcd proposes the request.
func isHeld(r *request) bool {
	switch r.message.(type) {
	case *pb.MoveLeaderRequest:
		return false
	case *v3lockpb.LockRequest, *v3lockpb.UnlockRequest, *v3electionpb.CampaignRequest, *v3electionpb.ProclaimRequest, *v3electionpb.ResignRequest:
		return false // Their steps are held. A waiter for a lock would count as in flight for as long as it waits.
	default:
		return r.proposal.bytes > 0 || r.method == etcdrpc.AlarmMethod || strings.HasPrefix(r.method, "/etcdserverpb.Auth/")
	}
}
