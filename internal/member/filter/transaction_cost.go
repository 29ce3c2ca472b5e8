package filter

import (
	"bytes"
	"slices"
	"sort"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

const (
	// maxReadsOfOneKey keeps the response to a transaction within a small multiple of one read of all the user's keys.
	maxReadsOfOneKey = 8
	// nestingFactor is by how much nested transactions may multiply max-txn-ops.
	nestingFactor = 8
)

var errRepeatedReads = status.Errorf(codes.InvalidArgument, "etcdserver: a transaction may read the same key at most %d times, "+
	"unless the user has the role root; remove the overlapping operations", maxReadsOfOneKey)

// limitedTransaction returns the transaction of a user other than root, or nil.
func (r *request) limitedTransaction() *pb.TxnRequest {
	if txn, ok := r.message.(*pb.TxnRequest); ok && !r.caller.IsRoot {
		return txn
	}
	return nil
}

// checkOperationCount limits the operations of all levels together. etcd applies max-txn-ops to each path through the
// levels, so three levels can have 70,000 puts.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestHostileClient/expensive_transactions.
func (f *Filter) checkOperationCount(r *request) error {
	txn := r.limitedTransaction()
	if txn == nil {
		return nil
	}
	for _, branch := range etcdrpc.BranchesOf(txn) {
		var comparisons, operations uint
		etcdrpc.WalkBranch(txn, branch, func(part any) {
			if _, ok := part.(*pb.Compare); ok {
				comparisons++
			} else {
				operations++
			}
		})
		if max(comparisons, operations) > nestingFactor*f.etcd.Cfg.MaxTxnOps {
			return rpctypes.ErrGRPCTooManyOps
		}
	}
	return nil
}

// checkRepeatedReads also covers transactions that are not proposed, because the member holds all results in memory at once.
// The comparison of one key does not count: it has no result, and each nested operation may be guarded by the same leader key.
func (f *Filter) checkRepeatedReads(r *request) error {
	txn := r.limitedTransaction()
	if txn == nil {
		return nil
	}
	for _, branch := range etcdrpc.BranchesOf(txn) {
		var reads []keyRange
		etcdrpc.WalkBranch(txn, branch, func(part any) {
			_, isComparison := part.(*pb.Compare)
			if read, ok := part.(keyRange); ok && (!isComparison || len(read.GetRangeEnd()) > 0) {
				reads = append(reads, read)
			}
		})
		if len(reads) > maxReadsOfOneKey && deepestOverlap(reads) > maxReadsOfOneKey {
			return errRepeatedReads
		}
	}
	return nil
}

// countRewrittenValues adds the values that etcd stores again for ignore_value to the size of a write, as if the client had sent them.
func (f *Filter) countRewrittenValues(r *request) error {
	var rewritten int64
	isTooLarge := func() bool { return r.limitedTransaction() != nil && rewritten > int64(f.etcd.Cfg.MaxRequestBytes) }
	etcdrpc.Walk(r.message, func(part any) {
		if put, ok := part.(*pb.PutRequest); ok && put.IgnoreValue && !isTooLarge() {
			rewritten += etcdline.ValueSize(r.ctx, f.etcd, put.Key)
		}
	})
	if isTooLarge() {
		return rpctypes.ErrGRPCRequestTooLarge
	}
	r.proposal.bytes += rewritten
	return nil
}

// keyRange is a comparison, a read or a delete.
type keyRange interface {
	GetKey() []byte
	GetRangeEnd() []byte
}

// deepestOverlap returns the largest number of ranges that contain the same key. It sorts the ranges.
func deepestOverlap(ranges []keyRange) (deepest int) {
	slices.SortFunc(ranges, func(a, b keyRange) int { return bytes.Compare(a.GetKey(), b.GetKey()) })
	steps := make([]int, len(ranges)+1) // the change of the depth at the first key of each range
	for _, r := range ranges {
		if from, to := findContained(r, ranges); from < to {
			steps[from]++
			steps[to]--
		}
	}
	depth := 0
	for _, step := range steps {
		depth += step
		deepest = max(deepest, depth)
	}
	return deepest
}

// findContained returns the bounds of the sorted elements whose keys are in r. There are none unless from < to.
func findContained[T interface{ GetKey() []byte }](r keyRange, sorted []T) (from, to int) {
	search := func(bound []byte, atLeast int) int {
		return sort.Search(len(sorted), func(i int) bool { return bytes.Compare(sorted[i].GetKey(), bound) >= atLeast })
	}
	switch from, end := search(r.GetKey(), 0), r.GetRangeEnd(); string(end) {
	case "": // one key
		return from, search(r.GetKey(), 1)
	case "\x00": // all keys from the first one on
		return from, len(sorted)
	default:
		return from, search(end, 0)
	}
}
