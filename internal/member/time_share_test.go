package member

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"golang.org/x/sync/errgroup"
)

const shareExceeded, blocksTooLong = "used up its share", "would delay all writes"

// TestTimeShare verifies that a user gets a share of the apply loop, and that only its own costly requests wait for it.
func TestTimeShare(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*testing.T, *sharedMember){
		"parallel transactions": testParallelTransactions,
		"user in debt":          testUserInDebt,
		"large lease":           testLargeLease,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, newSharedMember(t))
		})
	}
}

// TestShareWithoutLeader verifies that a put with a lease does not hold its user's share while the leader is unreachable.
func TestShareWithoutLeader(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 2, withCheapPasswords, withSettings("backend-batch-limit=1"))
	m := &sharedMember{pod: pods[0], ctx: t.Context(), root: pods[0].etcd()}
	m.enablePasswords()
	blue := m.addUser("blue")
	batch := leasedPuts("/blue/", 16, m.grantLease(blue))[0]
	must(t, pods[1].stop())
	waitFor(t, "the end of the quorum", func() bool { return m.report().Etcd.Leader == 0 })
	ctx, cancel := context.WithTimeout(m.ctx, time.Second)
	defer cancel()
	var senders sync.WaitGroup
	for range 2 {
		senders.Go(func() {
			if err := tryOp(ctx, blue, batch); strings.Contains(fmt.Sprint(err), shareExceeded) {
				t.Error(err)
			}
		})
	}
	senders.Wait()
}

// compareLargeValue returns a transaction that writes nothing, and decodes count times a value of about a megabyte in the apply loop.
func (m *sharedMember) compareLargeValue(key string, count int) clientv3.Op {
	const width = 50
	putKey(m.t, m.root, key, largeValue)
	return txnOf(repeated(count/width, clientv3.OpTxn(repeated(width, clientv3.Compare(clientv3.Version(key), ">", 0)), nil, nil))...)
}

// leasedPuts returns transactions that together put count keys. Each is within max-txn-ops.
func leasedPuts(prefix string, count int, lease int64) (transactions []clientv3.Op) {
	puts := make([]clientv3.Op, count)
	for i := range puts {
		puts[i] = clientv3.OpPut(fmt.Sprint(prefix, i), "v", clientv3.WithLease(clientv3.LeaseID(lease)))
	}
	for batch := range slices.Chunk(puts, 100) {
		transactions = append(transactions, txnOf(batch...))
	}
	return transactions
}

// newLeaseWithKeys returns a lease that has count keys.
func (m *sharedMember) newLeaseWithKeys(prefix string, count int) int64 {
	lease := m.grantLease(m.root)
	for _, txn := range leasedPuts(prefix, count, lease) {
		must(m.t, m.do(m.root, txn)())
	}
	return lease
}

// requireDebt repeats a request until it is refused because the user has spent its share.
func (m *sharedMember) requireDebt(send func(context.Context) error) {
	m.t.Helper()
	waitFor(m.t, "the end of the share", func() bool {
		ctx, cancel := context.WithTimeout(m.ctx, 400*time.Millisecond)
		defer cancel()
		return strings.Contains(fmt.Sprint(send(ctx)), shareExceeded)
	})
}

// keepSending repeats an operation from several goroutines, until stop is called.
func (m *sharedMember) keepSending(client *clientv3.Client, op clientv3.Op, parallel int) (stop func()) {
	ctx, cancel := context.WithCancel(m.ctx)
	var senders sync.WaitGroup
	for range parallel {
		senders.Go(func() {
			for ctx.Err() == nil {
				_ = tryOp(ctx, client, op)
			}
		})
	}
	return func() { cancel(); senders.Wait() }
}

func testParallelTransactions(t *testing.T, m *sharedMember) {
	const count = 100
	costly, e := m.compareLargeValue("/blue/k", 50), m.member.View().Server.Server
	before := e.CommittedIndex()
	var applied, refused atomic.Uint64
	var senders sync.WaitGroup
	for range count {
		senders.Go(func() {
			ctx, cancel := context.WithTimeout(m.ctx, 6*time.Second)
			defer cancel()
			if err := tryOp(ctx, m.blue, costly); strings.Contains(fmt.Sprint(err), shareExceeded) {
				refused.Add(1)
			} else if err == nil {
				applied.Add(1)
			}
		})
	}
	senders.Wait()
	if proposed := e.CommittedIndex() - before; applied.Load() == 0 || refused.Load() < count/2 || proposed > count-refused.Load() {
		t.Errorf("of %d transactions, %d were applied, %d refused and %d proposed", count, applied.Load(), refused.Load(), proposed)
	}
	// With a long deadline, it waits. On a starved machine, its reads can then take too long.
	if err := m.do(m.blue, costly)(); err != nil && !strings.Contains(err.Error(), blocksTooLong) {
		t.Error(err)
	}

	must(t, m.do(m.root, costly)())
	if charged := m.readMetric(`quorate_member_user_blocking_seconds_total{user="root"}`); charged != 0 {
		t.Errorf("root is charged %f seconds", charged)
	}
}

func testUserInDebt(t *testing.T, m *sharedMember) {
	tooLong, lease := m.compareLargeValue("/blue/k", 1000), m.grantLease(m.blue)
	m.requireRefused(blocksTooLong, m.do(m.blue, tooLong))

	// From here on, a request of blue that takes part in the share waits for seconds.
	defer m.keepSending(m.blue, tooLong, 1)()
	m.requireDebt(func(ctx context.Context) error {
		return tryOp(ctx, m.blue, clientv3.OpDelete("/blue/none/", clientv3.WithPrefix()))
	})
	m.requireDebt(func(ctx context.Context) error {
		_, err := v3lockpb.NewLockClient(m.blue.ActiveConnection()).Lock(ctx, &v3lockpb.LockRequest{Name: []byte("/blue/lock"), Lease: lease})
		return err
	})
	swap := clientv3.OpTxn([]clientv3.Cmp{clientv3.Compare(clientv3.ModRevision("/blue/a"), ">", 0)},
		[]clientv3.Op{clientv3.OpPut("/blue/a", "v")}, []clientv3.Op{clientv3.OpGet("/blue/a")})
	for range 50 {
		for _, simple := range []clientv3.Op{clientv3.OpPut("/blue/a", "v"), swap, clientv3.OpGet("/blue/a", clientv3.WithPrefix()), clientv3.OpDelete("/blue/a")} {
			must(t, m.do(m.blue, simple)())
		}
		m.succeed(m.blue.KeepAliveOnce(m.ctx, clientv3.LeaseID(lease)))
		must(t, m.do(m.green, clientv3.OpDelete("/green/", clientv3.WithPrefix()))())
	}
	m.succeed(m.blue.Revoke(m.ctx, clientv3.LeaseID(lease)))
}

func testLargeLease(_ *testing.T, m *sharedMember) {
	blueLease, greenLease := m.newLeaseWithKeys("/blue/", 30_000), m.newLeaseWithKeys("/green/", 30_000)
	m.requireRefused(blocksTooLong, m.do(m.blue, leasedPuts("/blue/", 100, blueLease)[0]))

	// Small transactions look their lease up only now and then.
	batch := leasedPuts("/green/", 8, greenLease)[0]
	defer m.keepSending(m.green, batch, 3)() // These have no deadline, so they are measured also on a busy machine.
	m.requireDebt(func(ctx context.Context) error { return tryOp(ctx, m.green, batch) })
}

// TestOrdinaryBatches verifies that a user other than root can send what applications send.
func TestOrdinaryBatches(t *testing.T) {
	t.Parallel()
	m := newSharedMember(t)
	putKey(t, m.blue, "/blue/leader", "me")
	isLeader := []clientv3.Cmp{clientv3.Compare(clientv3.Value("/blue/leader"), "=", "me")}
	var swaps, guarded, lists []clientv3.Op
	for i := range 100 {
		key := fmt.Sprintf("/blue/batch/%03d", i)
		put := []clientv3.Op{clientv3.OpPut(key, strings.Repeat("v", 1<<10))}
		swaps = append(swaps, clientv3.OpTxn([]clientv3.Cmp{clientv3.Compare(clientv3.ModRevision(key), "=", 0)}, put, []clientv3.Op{clientv3.OpGet(key)}))
		guarded, lists = append(guarded, clientv3.OpTxn(isLeader, put, nil)), append(lists, clientv3.OpGet(key, clientv3.WithPrefix()))
	}
	for _, c := range []struct {
		name string
		txn  clientv3.Op
	}{
		{"100 nested compare-and-swaps", txnOf(swaps...)},
		{"10 nested operations behind one leader key", txnOf(guarded[:10]...)},
		{"a put and 100 lists", txnOf(append(lists, clientv3.OpPut("/blue/k", "v"))...)},
		{"100 puts on a lease with 200 keys", leasedPuts("/blue/more/", 100, m.newLeaseWithKeys("/blue/leased/", 200))[0]},
	} {
		start := time.Now()
		if err := m.do(m.blue, c.txn)(); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		t.Logf("%s: %s", c.name, time.Since(start))
	}

	session, err := concurrency.NewSession(m.green)
	must(t, err)
	var holders errgroup.Group
	for i := range 200 {
		holders.Go(func() error { return concurrency.NewMutex(session, fmt.Sprint("/green/lock-", i)).Lock(m.ctx) })
	}
	must(t, holders.Wait())
	must(t, session.Close())
}
