package member

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
)

// This file has the workloads of TestHonestWorkloads that use the recipes of etcd's client library.

// withSession runs work with a new lease that is kept alive, and then revokes the lease.
func withSession(c *clientv3.Client, work func(*concurrency.Session) error) error {
	session, err := concurrency.NewSession(c, concurrency.WithTTL(15))
	if err != nil {
		return fmt.Errorf("open a session: %w", err)
	}
	err = work(session)
	select {
	case <-session.Done():
		err = errors.Join(err, errors.New("the keep-alive of the session has ended"))
	default:
	}
	return cmp.Or(err, inStep("close the session", session.Close()))
}

// acquireFunc waits until the session is the only holder of name.
type acquireFunc func(ctx context.Context, session *concurrency.Session, name string) (release func() error, err error)

func runLocks(ctx context.Context, c *clientv3.Client, dir string) error {
	return runContenders(ctx, c, dir, lockInClient, lockInServer)
}

func runElections(ctx context.Context, c *clientv3.Client, dir string) error {
	return runContenders(ctx, c, dir, campaignInClient, campaignInServer)
}

// runContenders takes one lock or leadership in both ways, each time with a new session. Each holder increments a counter
// without a transaction, so two holders at the same time lose an increment.
func runContenders(ctx context.Context, c *clientv3.Client, name string, ways ...acquireFunc) error {
	const contenders, rounds = 6, 2
	counter := name + "-counter"
	err := runWorkers(ctx, contenders, rounds, func(ctx context.Context, contender, _ int) error {
		return withSession(c, func(session *concurrency.Session) error {
			release, err := ways[contender%len(ways)](ctx, session, name)
			if err != nil {
				return fmt.Errorf("acquire: %w", err)
			}
			count, err := readCounter(ctx, c, counter)
			if err != nil {
				return err
			}
			// This cheap write comes from the same user as the costly transactions of the other contenders.
			if _, err := c.Put(ctx, name+"-holder", strconv.Itoa(contender), clientv3.WithLease(session.Lease())); err != nil {
				return fmt.Errorf("heartbeat: %w", err)
			}
			if _, err := c.Put(ctx, counter, strconv.Itoa(count+1)); err != nil {
				return fmt.Errorf("write the counter: %w", err)
			}
			return inStep("release", release())
		})
	})
	if err != nil {
		return err
	}
	if count, err := readCounter(ctx, c, counter); err != nil || count != contenders*rounds {
		return cmp.Or(err, fmt.Errorf("%d holders have counted to %d", contenders*rounds, count))
	}
	return checkKeyCount(ctx, c, name, 0)
}

func readCounter(ctx context.Context, c *clientv3.Client, key string) (int, error) {
	read, err := c.Get(ctx, key)
	if err != nil || len(read.Kvs) == 0 {
		return 0, inStep("read the counter", err)
	}
	return strconv.Atoi(string(read.Kvs[0].Value))
}

func lockInClient(ctx context.Context, session *concurrency.Session, name string) (func() error, error) {
	mutex := concurrency.NewMutex(session, name)
	return func() error { return mutex.Unlock(ctx) }, mutex.Lock(ctx)
}

func lockInServer(ctx context.Context, session *concurrency.Session, name string) (func() error, error) {
	service := v3lockpb.NewLockClient(session.Client().ActiveConnection())
	held, err := service.Lock(ctx, &v3lockpb.LockRequest{Name: []byte(name), Lease: int64(session.Lease())})
	return func() error { _, err := service.Unlock(ctx, &v3lockpb.UnlockRequest{Key: held.Key}); return err }, err
}

func campaignInClient(ctx context.Context, session *concurrency.Session, name string) (func() error, error) {
	election, address := concurrency.NewElection(session, name), fmt.Sprint("leader-", session.Lease())
	if err := election.Campaign(ctx, "starting"); err != nil {
		return nil, err
	}
	if err := election.Proclaim(ctx, address); err != nil {
		return nil, fmt.Errorf("proclaim: %w", err)
	}
	observing, stop := context.WithCancel(ctx)
	defer stop()
	if observed, isOpen := <-election.Observe(observing); !isOpen || string(observed.Kvs[0].Value) != address {
		return nil, fmt.Errorf("%s does not observe itself as the leader", address)
	}
	return func() error { return election.Resign(ctx) }, nil
}

func campaignInServer(ctx context.Context, session *concurrency.Session, name string) (func() error, error) {
	service, address := v3electionpb.NewElectionClient(session.Client().ActiveConnection()), fmt.Sprint("leader-", session.Lease())
	won, err := service.Campaign(ctx, &v3electionpb.CampaignRequest{Name: []byte(name), Lease: int64(session.Lease()), Value: []byte("starting")})
	if err != nil {
		return nil, err
	}
	if _, err := service.Proclaim(ctx, &v3electionpb.ProclaimRequest{Leader: won.Leader, Value: []byte(address)}); err != nil {
		return nil, fmt.Errorf("proclaim: %w", err)
	}
	if leader, err := service.Leader(ctx, &v3electionpb.LeaderRequest{Name: []byte(name)}); err != nil || string(leader.Kv.Value) != address {
		return nil, cmp.Or(inStep("read the leader", err), fmt.Errorf("%s reads the leader %v", address, leader))
	}
	return func() error {
		_, err := service.Resign(ctx, &v3electionpb.ResignRequest{Leader: won.Leader})
		return err
	}, nil
}

// runHeartbeats lets nodes report their status in a key that lives as long as their session.
func runHeartbeats(ctx context.Context, c *clientv3.Client, dir string) error {
	const nodes, sessions, beats = 8, 2, 20
	err := runWorkers(ctx, nodes, sessions, func(ctx context.Context, node, _ int) error {
		return withSession(c, func(session *concurrency.Session) error {
			key := fmt.Sprint(dir, "/node-", node)
			for beat := range beats {
				if _, err := c.Put(ctx, key, strconv.Itoa(beat), clientv3.WithLease(session.Lease())); err != nil {
					return fmt.Errorf("heartbeat: %w", err)
				}
				if err := renewOnce(ctx, c, session.Lease()); err != nil {
					return fmt.Errorf("renew: %w", err)
				}
			}
			lease, err := c.TimeToLive(ctx, session.Lease(), clientv3.WithAttachedKeys())
			if err != nil || lease.TTL <= 0 || len(lease.Keys) != 1 || string(lease.Keys[0]) != key {
				return cmp.Or(inStep("read the lease", err), fmt.Errorf("the lease of %s is %+v", key, lease))
			}
			return nil
		})
	})
	if err != nil {
		return err
	}
	return checkKeyCount(ctx, c, dir, 0)
}

// renewOnce has its own deadline, because a renewal is a stream.
func renewOnce(ctx context.Context, c *clientv3.Client, lease clientv3.LeaseID) error {
	ctx, cancel := context.WithTimeout(ctx, honestRequestTimeout)
	defer cancel()
	_, err := c.KeepAliveOnce(ctx, lease)
	return err
}

// runDiscovery restarts instances that register themselves, and one agent that registers many endpoints with one lease.
// A resolver must see each endpoint come and go.
func runDiscovery(ctx context.Context, c *clientv3.Client, service string) error {
	const instances, restarts, endpointsOfAgent = 4, 3, 1000
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	registry, err := endpoints.NewManager(c, service)
	if err != nil {
		return err
	}
	updates, err := registry.NewWatchChannel(ctx)
	if err != nil {
		return fmt.Errorf("list and watch: %w", err)
	}
	err = runWorkers(ctx, instances+1, restarts, func(ctx context.Context, worker, restart int) error {
		count := 1
		if worker == instances && restart == 0 {
			count = endpointsOfAgent
		}
		return withSession(c, func(session *concurrency.Session) error {
			return registerEndpoints(ctx, registry, fmt.Sprintf("%s/%x-", service, session.Lease()), count, session.Lease())
		})
	})
	if err != nil {
		return err
	}
	const total = (instances+1)*restarts - 1 + endpointsOfAgent
	for seen := map[endpoints.Operation]int{}; seen[endpoints.Add] != total || seen[endpoints.Delete] != total; {
		batch, isOpen := <-updates
		if !isOpen {
			return fmt.Errorf("the watch has ended after %d additions and %d deletions, want %d", seen[endpoints.Add], seen[endpoints.Delete], total)
		}
		for _, update := range batch {
			seen[update.Op]++
		}
	}
	return checkKeyCount(ctx, c, service, 0)
}

// registerEndpoints adds count endpoints in batches within max-txn-ops, and checks that all are listed.
func registerEndpoints(ctx context.Context, registry endpoints.Manager, prefix string, count int, lease clientv3.LeaseID) error {
	additions := make([]*endpoints.UpdateWithOpts, count)
	for i := range additions {
		additions[i] = endpoints.NewAddUpdateOpts(fmt.Sprint(prefix, i), endpoints.Endpoint{Addr: fmt.Sprint("10.0.0.1:", 1024+i)}, clientv3.WithLease(lease))
	}
	for batch := range slices.Chunk(additions, 100) {
		if err := registry.Update(ctx, batch); err != nil {
			return fmt.Errorf("register: %w", err)
		}
	}
	listed, err := registry.List(ctx)
	if err != nil {
		return fmt.Errorf("list: %w", err)
	}
	for _, addition := range additions {
		if listed[addition.Key].Addr != addition.Endpoint.Addr {
			return fmt.Errorf("%s is not listed", addition.Key)
		}
	}
	return nil
}

// runQueue passes items from producers to competing consumers. Each item must arrive once.
func runQueue(ctx context.Context, c *clientv3.Client, dir string) error {
	const pairs, items = 2, 15
	queue := recipe.NewQueue(c, dir)
	var received sync.Map
	err := runWorkers(ctx, 2*pairs, items, func(ctx context.Context, worker, round int) error {
		if worker < pairs {
			return inStep("enqueue", queue.Enqueue(fmt.Sprint(worker, "-", round)))
		}
		item, err := dequeue(ctx, c, queue)
		if err != nil {
			return fmt.Errorf("dequeue: %w", err)
		}
		if _, isDuplicate := received.LoadOrStore(item, true); isDuplicate {
			return fmt.Errorf("item %s has arrived twice", item)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return checkKeyCount(ctx, c, dir, 0)
}

// dequeue ends with ctx. The recipe takes no context, and panics if the watch on an empty queue ends.
func dequeue(ctx context.Context, c *clientv3.Client, queue *recipe.Queue) (item string, err error) {
	defer context.AfterFunc(ctx, func() { _ = c.Watcher.Close() })()
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the watch has ended: %v", cause)
		}
	}()
	return queue.Dequeue()
}
