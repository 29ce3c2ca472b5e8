package member

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/test/tier"
)

// TestTimeShare verifies that the writes of others do not wait for the queue of one user's costly requests, and that none of them fails.
func TestTimeShare(t *testing.T) {
	tier.Declare(t, 26*tier.Seconds, tier.FullSpeed)
	t.Parallel()
	for name, test := range map[string]func(*testing.T, *sharedMember){
		"costly comparisons":     testCostlyComparisons,
		"deletions without read": testDeletionsWithoutRead,
		"large lease":            testLargeLease,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, newSharedMember(t))
		})
	}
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

// requireOvertaken sends many costly transactions at once, and then each of the cheap writes, which must finish before most of them.
func (m *sharedMember) requireOvertaken(client *clientv3.Client, user string, costly clientv3.Op, cheap ...func() error) {
	m.t.Helper()
	count, requests := 30+4*len(cheap), `quorate_member_user_requests_total{user="`+user+`"}`
	before := m.readMetric(requests)
	var finished atomic.Int64
	var senders errgroup.Group
	for range count {
		senders.Go(func() error {
			defer finished.Add(1)
			_, err := client.Do(m.ctx, costly) // The last one waits for all others, so it needs more than one request's deadline.
			return err
		})
	}
	waitFor(m.t, "the costly requests", func() bool { return m.readMetric(requests) >= before+float64(count) && finished.Load() > 0 })
	for _, write := range cheap {
		must(m.t, write())
	}
	if finished.Load() >= int64(count-2) {
		m.t.Errorf("the cheap writes have waited for all %d costly ones", count)
	}
	must(m.t, senders.Wait())
}

func testCostlyComparisons(t *testing.T, m *sharedMember) {
	busy := m.addUser("busy") // The metrics of a name are shared with parallel tests.
	costly, lease := m.compareLargeValue("/busy/k", 200), m.grantLease(busy)
	m.requireOvertaken(busy, "busy", costly,
		m.do(m.green, clientv3.OpPut("/green/k", "v")),
		m.do(busy, clientv3.OpPut("/busy/heartbeat", "v", clientv3.WithLease(clientv3.LeaseID(lease)))),
		m.do(busy, clientv3.OpDelete("/busy/none/", clientv3.WithPrefix())),
		func() error {
			_, err := v3lockpb.NewLockClient(busy.ActiveConnection()).Lock(m.ctx, &v3lockpb.LockRequest{Name: []byte("/busy/lock"), Lease: lease})
			return err
		})
	must(t, m.do(m.root, costly)())
	if charged := m.readBlockingSeconds("root"); charged != 0 {
		t.Errorf("root is charged %f seconds", charged)
	}
}

func testDeletionsWithoutRead(t *testing.T, m *sharedMember) {
	writer := m.addUser("writer")
	m.succeed(m.root.RoleGrantPermission(m.ctx, "writer", "/writer/", "/writer0", clientv3.PermissionType(clientv3.PermWrite)))
	m.succeed(m.root.Revoke(m.ctx, clientv3.LeaseID(m.newLeaseWithKeys("/writer/", 30_000))))
	m.requireRefused("permission denied", m.do(writer, clientv3.OpGet("/writer/k")))
	deletions := txnOf(repeated(8, clientv3.OpDelete("/writer/", clientv3.WithPrefix()))...)
	m.requireOvertaken(writer, "writer", deletions, m.do(m.green, clientv3.OpPut("/green/k", "v")))
	if m.readBlockingSeconds("writer") == 0 {
		t.Error("the deletions are free")
	}
}

func testLargeLease(_ *testing.T, m *sharedMember) {
	m.requireRefused("would delay all writes", m.do(m.blue, txnOf(leasedPuts("/blue/", 1000, m.newLeaseWithKeys("/blue/", 60_000))...)))
}

// TestOrdinaryBatches verifies that a user other than root can send what applications send.
func TestOrdinaryBatches(t *testing.T) {
	tier.Declare(t, 7*tier.Seconds, tier.MainPath, tier.FullSpeed)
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

func (m *sharedMember) readBlockingSeconds(user string) float64 {
	return max(0, m.readMetric(fmt.Sprintf("quorate_member_user_blocking_seconds_total{user=%q}", user)))
}
