package filter

import (
	"bytes"
	"slices"
	"sort"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	// maxProposedRangeReads limits the ranges that every member reads while all writes wait. A lock needs one.
	maxProposedRangeReads = 4
	// maxReadsOfOneKey keeps the cost of a transaction within a small multiple of one read of all the user's keys.
	maxReadsOfOneKey = 8
)

var (
	errTooManyRangeReads = status.Errorf(codes.InvalidArgument, "etcdserver: a transaction that writes or is nested may read or compare at most %d "+
		"key ranges, unless the user has the role root; read the ranges in a separate request", maxProposedRangeReads)
	errRepeatedReads = status.Errorf(codes.InvalidArgument, "etcdserver: a transaction may read the same key at most %d times, "+
		"unless the user has the role root; remove the overlapping operations", maxReadsOfOneKey)
)

// limitedTransaction returns the transaction of a user other than root, or nil.
func (r *request) limitedTransaction() *pb.TxnRequest {
	if txn, ok := r.message.(*pb.TxnRequest); ok && !r.caller.isRoot {
		return txn
	}
	return nil
}

// walkBranch visits the comparisons of a transaction, and all levels of one of its branches.
func walkBranch(txn *pb.TxnRequest, branch []*pb.RequestOp, visit func(part any)) {
	for _, comparison := range txn.GetCompare() {
		visit(comparison)
	}
	walkOperations(branch, visit)
}

// checkOperationCount applies max-txn-ops to all levels together. etcd applies it to each path through the levels, so
// nesting multiplies it. A transaction without nesting has the same limit as in etcd.
//
// Affects: 3.5, 3.6 and 3.7.
func (f *Filter) checkOperationCount(r *request) error {
	txn := r.limitedTransaction()
	if txn == nil {
		return nil
	}
	for _, branch := range branchesOf(txn) {
		var comparisons, operations uint
		walkBranch(txn, branch, func(part any) {
			if _, ok := part.(*pb.Compare); ok {
				comparisons++
			} else {
				operations++
			}
		})
		if max(comparisons, operations) > f.etcd.Cfg.MaxTxnOps {
			return rpctypes.ErrGRPCTooManyOps
		}
	}
	return nil
}

// checkProposedRangeReads limits the reads in etcd's apply loop, which a restart would repeat.
func (f *Filter) checkProposedRangeReads(r *request) error {
	txn := r.limitedTransaction()
	if txn == nil || r.proposal.bytes == 0 {
		return nil
	}
	for _, branch := range branchesOf(txn) {
		ranges := 0
		walkBranch(txn, branch, func(part any) {
			_, isDelete := part.(*pb.DeleteRangeRequest)
			if read, ok := part.(keyRange); ok && !isDelete && len(read.GetRangeEnd()) > 0 {
				ranges++
			}
		})
		if ranges > maxProposedRangeReads {
			return errTooManyRangeReads
		}
	}
	return nil
}

// checkRepeatedReads also covers transactions that are not proposed, because the member holds all results in memory at once.
func (f *Filter) checkRepeatedReads(r *request) error {
	txn := r.limitedTransaction()
	if txn == nil {
		return nil
	}
	for _, branch := range branchesOf(txn) {
		var reads []keyRange
		walkBranch(txn, branch, func(part any) {
			if read, ok := part.(keyRange); ok {
				reads = append(reads, read)
			}
		})
		if len(reads) > maxReadsOfOneKey && deepestOverlap(reads) > maxReadsOfOneKey {
			return errRepeatedReads
		}
	}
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
