package timeshare

import (
	"context"
	"crypto/sha256"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/pace"
)

const (
	// maxBlockingTime limits the reads and permission checks of one proposal. Beyond it, etcd would let all writes time out.
	maxBlockingTime = 5 * time.Second
	// freeBlockingTime is the cost up to which a proposal never waits.
	freeBlockingTime = 2 * time.Millisecond
	// putTime is about what etcd needs to apply a put. A write cannot be rehearsed.
	putTime = 10 * time.Microsecond
	// maxSimpleParts admits a compare-and-swap: a comparison, a write, and a read in case it fails.
	maxSimpleParts = 4
	// minLookedUpPuts is the number of puts with one lease from which the leader is asked for its keys.
	minLookedUpPuts = 16
	// rehearsalLifetime is how long the measured time of a read is reused. The candidates for one lock all read the same range.
	rehearsalLifetime = time.Second
)

var errBlocksTooLong = status.Errorf(codes.InvalidArgument, "etcdserver: the transaction would delay all writes for more than %s, which only "+
	"the role root may; read large ranges in a separate request, and put fewer keys at once if their lease has many", maxBlockingTime)

// IsSimple reports whether the cost of a proposal is that of a few single keys. It does not allocate, because it runs for every write.
func IsSimple(message any) bool {
	parts, hasRange := 0, false
	etcdrpc.Walk(message, func(part any) {
		if p, ok := part.(interface{ GetRangeEnd() []byte }); ok && len(p.GetRangeEnd()) > 0 {
			hasRange = true
		}
		parts++
	})
	return parts-1 <= maxSimpleParts && !hasRange
}

// workload is what the apply loop does for a proposal, in all branches.
type workload struct {
	// The requests have the same cost as each comparison, read and deleted range. etcd performs only one of the branchReads.
	comparisons, deletes []*pb.RangeRequest
	branchReads          [2][]*pb.RangeRequest
	putsByLease          map[int64]int
}

// describeWorkload turns each read into one at the current revision, where it cannot fail, and costs about the same.
func describeWorkload(message any) workload {
	w := workload{putsByLease: map[int64]int{}}
	reads := &w.comparisons
	visit := func(part any) {
		switch p := part.(type) {
		case *pb.Compare:
			*reads = append(*reads, &pb.RangeRequest{Key: p.Key, RangeEnd: p.RangeEnd})
		case *pb.RangeRequest:
			*reads = append(*reads, &pb.RangeRequest{
				Key: p.Key, RangeEnd: p.RangeEnd, Limit: p.Limit, SortOrder: p.SortOrder, SortTarget: p.SortTarget, KeysOnly: p.KeysOnly, CountOnly: p.CountOnly,
				MinModRevision: p.MinModRevision, MaxModRevision: p.MaxModRevision, MinCreateRevision: p.MinCreateRevision, MaxCreateRevision: p.MaxCreateRevision,
			})
		case *pb.DeleteRangeRequest:
			w.deletes = append(w.deletes, &pb.RangeRequest{Key: p.Key, RangeEnd: p.RangeEnd, CountOnly: true})
		case *pb.PutRequest:
			w.putsByLease[p.Lease]++
		}
	}
	visit(message)
	txn, _ := message.(*pb.TxnRequest)
	etcdrpc.WalkBranch(txn, nil, visit)
	for i, branch := range etcdrpc.BranchesOf(txn) {
		reads = &w.branchReads[i]
		etcdrpc.WalkOperations(branch, visit)
	}
	return w
}

// Proposal is a write of a user whose time is limited.
type Proposal struct {
	Etcd    *etcdserver.EtcdServer
	Auth    *authn.Authenticator
	User    string
	Share   *Share
	Message any
}

// Charge keeps a user's costly proposals from queuing in the apply loop, where the writes of others would wait for all of them. Two
// can always be in flight, so the loop is not left idle for that. It is idle only for the debt.
//
// Charge returns the estimated time in the apply loop. Unless release is nil, the caller must call it once etcd has responded, or
// after an error.
func (p *Proposal) Charge(ctx context.Context) (blocking time.Duration, release func(), err error) {
	// A request that has used a quarter of its time pauses no longer, because the deadline of an honest client comes first.
	giveUp, s := time.Now().Add(pace.WaitBudget(ctx, 2*maxSharePause)/2), p.Share
	if blocking, err = p.estimateBlockingTime(ctx, describeWorkload(p.Message)); err != nil || blocking <= freeBlockingTime {
		return blocking, nil, err
	}

	if err := pace.Acquire(ctx, s.turn, 1); err != nil {
		return blocking, nil, err
	}
	defer s.turn.Release(1)

	inFlight := int64(min(blocking, shareWindow/2))
	if err := pace.Acquire(ctx, s.window, inFlight); err != nil {
		return blocking, nil, err
	}
	release = func() { s.window.Release(inFlight) }

	if err := s.payDebt(ctx, giveUp, func() bool { return hasWriteOfOthers(p.Etcd, p.User, s.appliedIndex) }); err != nil {
		return blocking, release, err
	}
	s.appliedIndex = p.Etcd.AppliedIndex()
	s.charge(blocking)
	return blocking, release, nil
}

// estimateBlockingTime rehearses the reads and permission checks of a proposal outside the apply loop.
func (p *Proposal) estimateBlockingTime(ctx context.Context, work workload) (time.Duration, error) {
	blocking := p.rehearseReads(ctx, work.comparisons) + max(p.rehearseReads(ctx, work.branchReads[0]), p.rehearseReads(ctx, work.branchReads[1]))
	for id, puts := range work.putsByLease {
		if blocking += time.Duration(puts) * putTime; id != 0 && puts >= minLookedUpPuts {
			blocking += p.rehearseLeaseChecks(ctx, id, puts)
		}
	}
	if blocking > maxBlockingTime {
		return 0, errBlocksTooLong
	}
	return blocking + p.rehearseReads(ctx, work.deletes), nil // A deletion is never too long, because a client cannot split it without knowing the keys.
}

// rehearsalCache holds the recent rehearsals of one user.
type rehearsalCache struct {
	mu      sync.Mutex
	expires time.Time
	byRead  map[[sha256.Size]byte]func() time.Duration
}

// measureOnce returns the result of measure, which runs once for equal reads.
func (c *rehearsalCache) measureOnce(read *pb.RangeRequest, measure func() time.Duration) time.Duration {
	encoded, _ := etcdrpc.Marshal(read) // cannot fail for bytes and numbers
	key := sha256.Sum256(encoded)
	c.mu.Lock()
	if now := time.Now(); now.After(c.expires) {
		c.expires, c.byRead = now.Add(rehearsalLifetime), map[[sha256.Size]byte]func() time.Duration{}
	}
	if c.byRead[key] == nil {
		c.byRead[key] = sync.OnceValue(measure)
	}
	result := c.byRead[key]
	c.mu.Unlock()
	return result()
}

// rehearseReads returns the time of the reads. They run as root, because a user may delete keys that it cannot read.
func (p *Proposal) rehearseReads(ctx context.Context, reads []*pb.RangeRequest) (total time.Duration) {
	for _, read := range reads {
		if total > maxBlockingTime || ctx.Err() != nil {
			break
		}
		read.Serializable = true
		total += p.Share.rehearsals.measureOnce(read, func() time.Duration {
			var err error
			measured := measureCPU(func() { _, err = p.Etcd.Range(authn.AsRoot(context.Background()), read) })
			return priceRehearsal(measured, err)
		})
	}
	return total
}

// priceRehearsal returns the time of a rehearsal. One that has failed is not free, because the proposal may succeed.
func priceRehearsal(measured time.Duration, err error) time.Duration {
	if err != nil {
		return measured + freeBlockingTime
	}
	return measured
}

// rehearseLeaseChecks returns the time in which etcd checks the permission for every key of a lease, again for each put.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestTimeShare/large_lease.
func (p *Proposal) rehearseLeaseChecks(ctx context.Context, id int64, puts int) time.Duration {
	found, err := p.Etcd.LeaseTimeToLive(authn.AsRoot(ctx), &pb.LeaseTimeToLiveRequest{ID: id, Keys: true})
	return priceRehearsal(time.Duration(puts)*measureCPU(func() {
		for _, key := range found.GetKeys() {
			_ = p.Auth.RequireAccess(p.User, authn.Access{KeyRange: etcdrpc.KeyRange{Key: key}, IsWrite: true})
		}
	}), err)
}
