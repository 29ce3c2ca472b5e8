package filter

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/lease"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	// maxBlockingTime limits the reads and permission checks of one proposal. A restart would repeat them.
	maxBlockingTime = 250 * time.Millisecond
	// putTime is about what etcd needs to apply a put. A write cannot be rehearsed.
	putTime = 10 * time.Microsecond
	// maxSimpleParts admits a compare-and-swap: a comparison, a write, and a read in case it fails.
	maxSimpleParts = 4
	// putsPerLeaseLookup is how many puts with a lease cause one lookup of its keys, on average. A lookup goes to the leader.
	putsPerLeaseLookup = 16
)

var (
	errBlocksTooLong = status.Errorf(codes.InvalidArgument, "etcdserver: the transaction would delay all writes for more than %s, which only "+
		"the role root may; read large ranges in a separate request, and put fewer keys at once if their lease has many", maxBlockingTime)
	errLeaseUnknown = status.Error(codes.Unavailable, "etcdserver: the leader did not list the keys of the lease; the request had no effect, retry later")
)

// workload is what the apply loop does for a proposal, in all branches.
type workload struct {
	// The requests have the same cost as each comparison, read and deleted range. etcd performs only one of the branchReads.
	comparisons, deletes []*pb.RangeRequest
	branchReads          [2][]*pb.RangeRequest
	putsByLease          map[int64]int
	// keysByLease is nil unless the leases were looked up.
	keysByLease map[int64][][]byte

	parts, puts, leasedPuts, rewrites, ranges, nested int
}

// countWork fills the counts of a workload. It does not allocate, because it runs for every write.
func countWork(message any) (w workload) {
	walk(message, func(part any) {
		switch p := part.(type) {
		case *pb.TxnRequest:
			if part == message {
				return
			}
			w.nested++
		case *pb.PutRequest:
			if w.puts++; p.Lease != 0 {
				w.leasedPuts++
			}
			if p.IgnoreValue {
				w.rewrites++
			}
		case keyRange:
			if len(p.GetRangeEnd()) > 0 {
				w.ranges++
			}
		}
		w.parts++
	})
	return w
}

// isSimple reports whether the cost of a proposal is that of a few single keys.
func (w workload) isSimple() bool {
	return w.parts <= maxSimpleParts && w.leasedPuts+w.rewrites+w.ranges+w.nested == 0
}

// hasManyLeasedPuts reports whether the leases of a proposal are always looked up, and can cause its refusal.
func (w workload) hasManyLeasedPuts() bool { return w.leasedPuts >= putsPerLeaseLookup }

// slots returns how much of shareSlots a proposal takes: the more its cost depends on the proposals before it, the more.
func (w workload) slots() int64 {
	return int64(min(shareSlots, max(1, w.parts/8, w.leasedPuts, 2*w.ranges, shareSlots/2*w.rewrites)))
}

// listReads fills the requests of a workload. revision is the current one.
func (w *workload) listReads(message any, revision int64) {
	w.putsByLease = map[int64]int{}
	reads := &w.comparisons
	visit := func(part any) {
		switch p := part.(type) {
		case *pb.Compare:
			*reads = append(*reads, &pb.RangeRequest{Key: p.Key, RangeEnd: p.RangeEnd})
		case *pb.RangeRequest:
			*reads = append(*reads, &pb.RangeRequest{
				Key: p.Key, RangeEnd: p.RangeEnd, Limit: p.Limit, SortOrder: p.SortOrder, SortTarget: p.SortTarget, KeysOnly: p.KeysOnly, CountOnly: p.CountOnly,
				MinModRevision: p.MinModRevision, MaxModRevision: p.MaxModRevision, MinCreateRevision: p.MinCreateRevision, MaxCreateRevision: p.MaxCreateRevision,
				Revision: min(p.Revision, revision), // A future revision may exist when the proposal is applied.
			})
		case *pb.DeleteRangeRequest:
			w.deletes = append(w.deletes, &pb.RangeRequest{Key: p.Key, RangeEnd: p.RangeEnd, CountOnly: true})
		case *pb.PutRequest:
			if p.Lease != 0 {
				w.putsByLease[p.Lease]++
			}
		}
	}
	visit(message)
	txn, _ := message.(*pb.TxnRequest)
	walkBranch(txn, nil, visit)
	for i, branch := range branchesOf(txn) {
		reads = &w.branchReads[i]
		walkOperations(branch, visit)
	}
}

// chargeBlockingTime lets a proposal whose cost depends on stored data wait for its user's share. It holds slots until the
// proposal is applied, so the checks after it do not judge many proposals by the same stored data.
func (f *Filter) chargeBlockingTime(r *request) error {
	if !r.hasShare() || r.proposal.bytes == 0 {
		return nil
	}
	work, share := countWork(r.message), r.load.share
	if work.isSimple() {
		return nil
	}
	deadline, slots := time.Now().Add(waitBudget(r.ctx, maxShareWait)), work.slots()
	if !share.slots.TryAcquire(slots) {
		waiting, cancel := context.WithDeadline(r.ctx, deadline)
		defer cancel()
		if share.slots.Acquire(waiting, slots) != nil {
			return explainWait(r.ctx)
		}
	}
	r.releases = append(r.releases, func() { share.slots.Release(slots) })
	work.listReads(r.message, f.etcd.KV().Rev())
	if share.isLeaseLookupDue(work.leasedPuts) { // The lookup can wait for the leader, so it must not hold the user's turn.
		work.keysByLease = f.lookUpLeases(r.ctx, work.putsByLease)
		if share.hasFailedLookup.Store(work.keysByLease == nil); work.keysByLease == nil && work.hasManyLeasedPuts() {
			return errLeaseUnknown
		}
	}
	return share.spend(r.ctx, time.Until(deadline), func() (time.Duration, error) { return f.estimateBlockingTime(r, work) })
}

// isLeaseLookupDue samples the puts with a lease, but takes all of them after a failed lookup. A lookup waits for the apply loop,
// so a client that delays the loop and gives up early would otherwise never be measured.
func (s *share) isLeaseLookupDue(leasedPuts int) bool {
	return rand.N(putsPerLeaseLookup) < leasedPuts || leasedPuts > 0 && s.hasFailedLookup.Load()
}

// estimateBlockingTime rehearses the reads and permission checks of a proposal outside the apply loop.
func (f *Filter) estimateBlockingTime(r *request, work workload) (time.Duration, error) {
	blocking := f.rehearseReads(r, work.comparisons)
	blocking += max(f.rehearseReads(r, work.branchReads[0]), f.rehearseReads(r, work.branchReads[1]))
	if work.keysByLease != nil {
		r.load.share.leaseCheckTime.Store(int64(f.rehearseLeaseChecks(r, work)) / int64(work.leasedPuts))
	}
	leaseChecks := time.Duration(r.load.share.leaseCheckTime.Load()) * time.Duration(work.leasedPuts)
	if blocking > maxBlockingTime || work.hasManyLeasedPuts() && blocking+leaseChecks > maxBlockingTime {
		return blocking + time.Duration(r.load.share.leaseCheckTime.Load()), errBlocksTooLong
	}
	// A deletion is never too long, because a client cannot split it without knowing the keys.
	return blocking + leaseChecks + f.rehearseReads(r, work.deletes) + time.Duration(work.puts)*putTime, nil
}

// rehearseReads returns the time of the reads. It stops once they exceed maxBlockingTime.
func (f *Filter) rehearseReads(r *request, reads []*pb.RangeRequest) (total time.Duration) {
	for _, read := range reads {
		read.Serializable = true
		if total += measureCPU(func() { _, _ = f.etcd.Range(r.ctx, read) }); total > maxBlockingTime { // The proposal gets any error again.
			break
		}
	}
	return total
}

// rehearseLeaseChecks returns the time in which etcd checks the permission for every key of a lease, again for each put.
//
// Affects: 3.5, 3.6 and 3.7.
func (f *Filter) rehearseLeaseChecks(r *request, work workload) (total time.Duration) {
	for id, keys := range work.keysByLease {
		total += time.Duration(work.putsByLease[id]) * measureCPU(func() {
			for _, key := range keys {
				_ = f.requireAccess(r.caller.name, access{key: key, isWrite: true})
			}
		})
	}
	return total
}

// lookUpLeases returns the keys of each lease, or nil if the leader does not answer. A lease that does not exist has no
// keys, because etcd then rejects the put at once.
func (f *Filter) lookUpLeases(ctx context.Context, putsByLease map[int64]int) map[int64][][]byte {
	keysByLease := map[int64][][]byte{}
	for id := range putsByLease {
		for attempt := 1; ; attempt++ { // The leader or a user may change during a lookup.
			found, err := f.etcd.LeaseTimeToLive(f.etcd.AuthStore().WithRoot(ctx), &pb.LeaseTimeToLiveRequest{ID: id, Keys: true})
			if err == nil || errors.Is(err, lease.ErrLeaseNotFound) {
				keysByLease[id] = found.GetKeys()
				break
			}
			if attempt == 3 {
				return nil
			}
		}
	}
	return keysByLease
}
