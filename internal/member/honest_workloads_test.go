package member

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/test/tier"
)

const (
	// deletedKeysPerDay is what three short-lived keys a second leave in etcd's index until a compaction.
	deletedKeysPerDay = 3 * 24 * 60 * 60
	// honestRequestTimeout is the deadline of a request, and etcdctl's default.
	honestRequestTimeout = 5 * time.Second
)

// honestWorkload is an application with a user of its own, which may read and write the prefix /user/.
type honestWorkload struct {
	user string
	// run is bounded by counts, and checks its result. All keys that it lists are below dir + "/".
	run func(ctx context.Context, c *clientv3.Client, dir string) error
	// deletedKeys is the number of tombstones below dir + "/" in the aged database.
	deletedKeys int
	// usesPassword selects a login and a token instead of a client certificate.
	usesPassword bool
}

// Locks and elections scan their prefix at each acquisition, so each has the deleted keys of a whole day. The other prefixes
// have those of two hours, because creating the keys takes much of the test's time.
var honestWorkloads = []honestWorkload{
	{user: "locks", run: runLocks, deletedKeys: deletedKeysPerDay},
	{user: "elections", run: runElections, deletedKeys: deletedKeysPerDay, usesPassword: true},
	{user: "heartbeats", run: runHeartbeats, deletedKeys: deletedKeysPerDay / 12, usesPassword: true},
	{user: "discovery", run: runDiscovery, deletedKeys: deletedKeysPerDay / 12},
	{user: "queue", run: runQueue, deletedKeys: deletedKeysPerDay / 12, usesPassword: true},
	{user: "kubernetes", run: runKubernetesStorage, deletedKeys: deletedKeysPerDay / 12},
}

func (w honestWorkload) dir() string { return "/" + w.user + "/app" }

// TestHonestWorkloads verifies that ordinary applications get no error from the member's protections. Their concurrency is
// so moderate that plain etcd gives them none either. The test is not parallel, because other tests would use up the deadlines.
func TestHonestWorkloads(t *testing.T) {
	tier.Declare(t, 11*tier.Seconds, tier.MainPath, tier.FullSpeed)
	runHonestWorkloads(t, func(*sharedMember, honestWorkload) {})
}

// TestHonestWorkloadsWithTombstones is TestHonestWorkloads on a database that has many deleted keys, which every range pays for.
func TestHonestWorkloadsWithTombstones(t *testing.T) {
	tier.Declare(t, 23*tier.Seconds, tier.FullSpeed)
	runHonestWorkloads(t, func(m *sharedMember, w honestWorkload) { addDeletedKeys(t, m.root, w.dir()+"/", w.deletedKeys) })
}

func runHonestWorkloads(t *testing.T, prepare func(*sharedMember, honestWorkload)) {
	t.Helper()
	m := newSharedMember(t)
	for _, w := range honestWorkloads {
		m.addUser(w.user)
		prepare(m, w)
	}

	if !testing.Short() {
		for _, w := range honestWorkloads {
			t.Run(w.user, func(t *testing.T) { m.runWorkloads(t, w) })
		}
	}
	t.Run("together", func(t *testing.T) { m.runWorkloads(t, honestWorkloads...) })
}

// addDeletedKeys leaves count tombstones below prefix. The names are random, like the lease IDs in the keys of a lock.
// count must be a multiple of 7,200.
func addDeletedKeys(t *testing.T, root *clientv3.Client, prefix string, count int) {
	const width = 60  // max-txn-ops limits the sum of the widths of nested transactions.
	const senders = 2 // One transaction is checked while the other is applied.
	must(t, runWorkers(t.Context(), senders, count/(senders*width*width), func(ctx context.Context, _, _ int) error {
		batches := make([]clientv3.Op, width)
		for i := range batches {
			puts := make([]clientv3.Op, width)
			for j := range puts {
				puts[j] = clientv3.OpPut(fmt.Sprintf("%s%x", prefix, rand.Uint64()), "")
			}
			batches[i] = txnOf(puts...)
		}
		return tryOp(ctx, root, txnOf(batches...))
	}))

	var deleted int64
	for _, digit := range "0123456789abcdef" { // On a busy machine, one deletion of all keys exceeds etcd's request timeout.
		deletion, err := root.Delete(t.Context(), prefix+string(digit), clientv3.WithPrefix())
		must(t, err)
		deleted += deletion.Deleted
	}
	if deleted != int64(count) {
		t.Fatalf("%s has %d deleted keys, want %d", prefix, deleted, count)
	}
}

// runWorkloads starts the workloads at the same time, and deletes their keys when all have ended.
func (m *sharedMember) runWorkloads(t *testing.T, workloads ...honestWorkload) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute) // ends the wait for a lost watch event
	defer cancel()
	var running sync.WaitGroup
	defer running.Wait()
	for _, w := range workloads {
		times := &requestTimes{}
		config := clientv3.Config{TLS: m.tlsOf(w.user), DialOptions: []grpc.DialOption{grpc.WithChainUnaryInterceptor(times.limitAndRecord)}}
		if w.usesPassword {
			config.TLS, config.Username, config.Password = m.tlsWithoutCert(), w.user, "secret"
		}
		c := newEtcdClient(t, config, m.pod)
		t.Cleanup(func() {
			must(t, tryOp(context.Background(), m.root, clientv3.OpDelete(w.dir(), clientv3.WithPrefix())))
		})
		running.Go(func() {
			start := time.Now()
			if err := w.run(ctx, c, w.dir()); err != nil {
				t.Errorf("%s: %v", w.user, err)
			}
			t.Logf("%s took %s: %s", w.user, time.Since(start).Round(time.Millisecond), times)
		})
	}
}

// requestTimes has the durations of the unary requests of a client.
type requestTimes struct {
	mu        sync.Mutex
	durations []time.Duration
}

// limitAndRecord is an interceptor, because sessions and recipes send requests for which the caller cannot set a deadline.
func (r *requestTimes) limitAndRecord(
	ctx context.Context, method string, request, response any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption,
) error {
	if method == "/v3lockpb.Lock/Lock" || method == "/v3electionpb.Election/Campaign" { // These wait for all earlier holders.
		return invoke(ctx, method, request, response, conn, options...)
	}
	ctx, cancel := context.WithTimeout(ctx, honestRequestTimeout)
	defer cancel()
	start := time.Now()
	err := invoke(ctx, method, request, response, conn, options...)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.durations = append(r.durations, time.Since(start).Round(100*time.Microsecond))
	return err
}

func (r *requestTimes) String() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	sorted := slices.Sorted(slices.Values(r.durations))
	if len(sorted) == 0 {
		return "no requests"
	}
	return fmt.Sprintf("%d requests, median %s, slowest %s", len(sorted), sorted[len(sorted)/2], sorted[len(sorted)-1])
}

// runWorkers calls work for each of the rounds in each of the parallel workers. The first error cancels all workers.
func runWorkers(ctx context.Context, workers, rounds int, work func(ctx context.Context, worker, round int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	for worker := range workers {
		group.Go(func() error {
			for round := range rounds {
				if err := work(ctx, worker, round); err != nil {
					return fmt.Errorf("worker %d, round %d: %w", worker, round, err)
				}
			}
			return nil
		})
	}
	return group.Wait()
}

// inStep adds the name of a step to its error, if there is one.
func inStep(step string, err error) error {
	if err != nil {
		return fmt.Errorf("%s: %w", step, err)
	}
	return nil
}

// checkKeyCount returns an error unless dir has exactly want keys.
func checkKeyCount(ctx context.Context, c *clientv3.Client, dir string, want int) error {
	keys, err := c.Get(ctx, dir+"/", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return fmt.Errorf("count: %w", err)
	}
	if keys.Count != int64(want) {
		return fmt.Errorf("%s has %d keys, want %d", dir, keys.Count, want)
	}
	return nil
}
