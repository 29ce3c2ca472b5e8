package filter

import (
	"context"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.uber.org/zap"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/pace"
)

const (
	// SpaceInterval is how old the figures for the space limits may be.
	SpaceInterval = 500 * time.Millisecond
	// scanPauseFactor is how many times longer a scan of the database pauses than it works.
	scanPauseFactor = 3

	// maxRenewalGrowth is by how many bytes a small value may grow above the limit. A lock's timestamp or counter varies in length.
	maxRenewalGrowth = 16

	// maxCreditedKeys limits the keys of a deletion that make room for the puts in its transaction. They are read creditedKeysAtOnce at a time.
	maxCreditedKeys    = 1024
	creditedKeysAtOnce = 16
)

// MeasureSpace updates the space of the users that have a limit. It returns once all figures are known, or ctx is done. It must not
// run concurrently.
func (f *Filter) MeasureSpace(ctx context.Context) {
	for {
		start := time.Now()
		hasMore, err := f.updateSpace()
		if err != nil && !f.member.IsRemovedOrStopping() {
			f.etcd.Logger().Warn("cannot measure the space of the users, so their space limits are not in force", zap.Error(err))
		}
		if !hasMore || pace.Sleep(ctx, scanPauseFactor*time.Since(start)) != nil {
			return
		}
	}
}

func (f *Filter) updateSpace() (hasMore bool, err error) {
	defer f.recoverIfStopping(&err)
	accounts, err := f.Auth.CurrentAccounts()
	if err != nil {
		return false, err
	}

	if accounts != f.measuredAccounts {
		var prefixes []string
		for _, account := range accounts.WithSpaceLimit() {
			prefixes = append(prefixes, account.WritablePrefixes...)
		}
		f.space.Track(prefixes)
		f.measuredAccounts = accounts
	}
	return f.space.Update()
}

// ListSpace returns the space of each user whose space limit applies.
func (f *Filter) ListSpace() (all []load.Space, _ error) {
	if !f.Auth.AuthVersion().Enabled {
		return nil, nil
	}
	accounts, err := f.Auth.CurrentAccounts()
	if err != nil {
		return nil, err
	}

	for name, account := range accounts.WithSpaceLimit() {
		space := load.Space{User: name, Limit: account.Limits.SpaceBytes}
		if used, isKnown := f.space.Bytes(account.WritablePrefixes); isKnown {
			space.Used = &used
		}
		all = append(all, space)
	}
	return all, nil
}

// limitSpace refuses a write that would add to the live keys and values of a user who has reached its limit.
func (f *Filter) limitSpace(r *request) error {
	limit := r.caller.Limits.SpaceBytes
	if limit == 0 || !r.proposal.storesKey || r.caller.Name == etcd.Root {
		return nil
	}

	var used int64
	exceedsLimit := func() bool {
		used, _ = f.space.Bytes(r.caller.WritablePrefixes)
		return used >= limit && f.growsSpace(r)
	}
	if !exceedsLimit() {
		return nil
	}

	// The client may just have deleted keys, or have created this one, even through another member.
	if err := f.Auth.RequireCatchUp(r.ctx); err != nil {
		return err
	}
	if _, err := f.space.Update(); err != nil || !exceedsLimit() {
		return nil // The figure is unknown after an error.
	}

	delayRefusal(r)
	return status.Errorf(codes.ResourceExhausted, "etcdserver: user %s exceeds its limit space=%d with %d bytes of keys and values; "+
		"delete keys, or raise spec.limits of its EtcdUser", r.caller.Name, limit, used)
}

// growsSpace reports whether a write would add to the live keys and values if etcd applied it now.
func (f *Filter) growsSpace(r *request) bool {
	var growth int64
	var deletions []keyRange
	f.walkTakenBranches(r.ctx, r.message, func(operation any) {
		switch op := operation.(type) {
		case *pb.PutRequest:
			growth += f.growthOf(r.ctx, op)
		case *pb.DeleteRangeRequest:
			deletions = append(deletions, op)
		}
	})

	if deepestOverlap(deletions) > 1 { // No key may count twice.
		deletions = deletions[:1]
	}
	for _, deletion := range deletions {
		keys := &pb.RangeRequest{Key: deletion.GetKey(), RangeEnd: deletion.GetRangeEnd(), Limit: maxCreditedKeys}
		for size, err := range etcdline.RangeSizes(r.ctx, f.etcd, keys, creditedKeysAtOnce, maxCreditedKeys+1) {
			if err != nil { // The remaining keys make no room.
				break
			}
			if growth -= int64(size); growth <= 0 {
				return false
			}
		}
	}
	return growth > 0
}

func (f *Filter) growthOf(ctx context.Context, put *pb.PutRequest) int64 {
	old := etcdline.ReadKey(ctx, f.etcd, put.Key, 0)
	switch {
	case put.IgnoreValue:
		return 0
	case old == nil:
		return int64(len(put.Key) + len(put.Value))
	}

	growth := int64(len(put.Value) - len(old.Value))
	if isRenewal := growth <= maxRenewalGrowth && len(put.Value) <= maxSmallPutBytes; isRenewal {
		return min(growth, 0)
	}
	return growth
}

// walkTakenBranches visits a request, or the operations that a transaction would perform now. As in etcd, all comparisons see the keys
// from before the transaction.
func (f *Filter) walkTakenBranches(ctx context.Context, message any, visit func(operation any)) {
	txn, isTxn := message.(*pb.TxnRequest)
	if !isTxn {
		visit(message)
		return
	}

	result, err := f.etcd.Txn(authn.AsRoot(ctx), &pb.TxnRequest{Compare: txn.Compare})
	branch := etcdrpc.TakenBranch(txn, result)
	if err != nil {
		branch = slices.Concat(txn.Success, txn.Failure)
	}

	for _, op := range branch {
		switch request := op.GetRequest().(type) {
		case *pb.RequestOp_RequestPut:
			visit(request.RequestPut)
		case *pb.RequestOp_RequestDeleteRange:
			visit(request.RequestDeleteRange)
		case *pb.RequestOp_RequestTxn:
			f.walkTakenBranches(ctx, request.RequestTxn, visit)
		}
	}
}
