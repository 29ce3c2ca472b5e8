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
)

const (
	// maxProposedRangeReads limits the ranges that every member reads while all writes wait. A lock needs one.
	maxProposedRangeReads = 4
	// maxReadsOfOneKey keeps the cost of a transaction within a small multiple of one read of all the user's keys.
	maxReadsOfOneKey = 8
	// maxLeaseKeyChecks limits the permission checks for the leases of one transaction. Each takes a few microseconds.
	maxLeaseKeyChecks = 100_000
)

var (
	errTooManyRangeReads = status.Errorf(codes.InvalidArgument, "etcdserver: a transaction that writes or is nested may read or compare at most %d "+
		"key ranges, unless the user has the role root; read the ranges in a separate request", maxProposedRangeReads)
	errRepeatedReads = status.Errorf(codes.InvalidArgument, "etcdserver: a transaction may read the same key at most %d times, "+
		"unless the user has the role root; remove the overlapping operations", maxReadsOfOneKey)
	errTooManyLeasedPuts = status.Errorf(codes.InvalidArgument, "etcdserver: the puts of a transaction times the keys of their lease may be at most %d, "+
		"unless the user has the role root; use smaller transactions, or more leases", maxLeaseKeyChecks)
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

// checkLeasedPuts limits the work in etcd's apply loop, which checks the permission for every key of a lease again for
// each put with that lease, in all branches.
//
// Affects: 3.5, 3.6 and 3.7.
func (f *Filter) checkLeasedPuts(r *request) error {
	txn := r.limitedTransaction()
	if txn == nil {
		return nil
	}
	putsByLease, keyChecks := map[int64]int{}, 0
	walk(txn, func(part any) {
		if put, ok := part.(*pb.PutRequest); ok && put.Lease != 0 {
			putsByLease[put.Lease]++
		}
	})
	for id, puts := range putsByLease {
		if puts <= maxReadsOfOneKey { // Counting the keys takes a request to the leader.
			continue
		}
		// If this fails, so does the transaction: the lease does not exist, or there is no leader.
		lease, _ := f.etcd.LeaseTimeToLive(f.etcd.AuthStore().WithRoot(r.ctx), &pb.LeaseTimeToLiveRequest{ID: id, Keys: true})
		if keyChecks += puts * len(lease.GetKeys()); keyChecks > maxLeaseKeyChecks {
			return errTooManyLeasedPuts
		}
	}
	return nil
}

// countRewrittenValues adds the values that etcd stores again for ignore_value to the size of a write, as if the client had sent them.
func (f *Filter) countRewrittenValues(r *request) error {
	var rewritten int64
	isTooLarge := func() bool { return r.limitedTransaction() != nil && rewritten > int64(f.etcd.Cfg.MaxRequestBytes) }
	walk(r.message, func(part any) {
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
