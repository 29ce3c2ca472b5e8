package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const (
	writtenPrefix = "/app/written/"
	lockPrefix    = "/app/lock"
	lockSeconds   = 10
)

// application stands for a program that is never reconfigured or restarted. It writes, reads, watches and holds a lock through
// one etcd client, and leaves all reconnecting to clientv3.
type application struct {
	runner *runner
	client *clientv3.Client
	lock   *concurrency.Session

	mu sync.Mutex
	// acked and seen hold the revision of each key, from its put and from its event.
	acked, seen map[string]int64
	report      applicationReport
}

// applicationReport is the response to POST /stop.
type applicationReport struct {
	Acked int
	// LostWrites and LostEvents count acknowledged writes that etcd does not have at their revision, or that the watch has not delivered.
	LostWrites, LostEvents int
	// WatchErrors has an entry for each watch that has ended, and for each repeated event.
	WatchErrors []string
	// LockLost means that the owner has given the lock up. TwoOwners means that a rival has acquired it before that.
	LockLost, TwoOwners bool
	// WriteGap, ReadGap and RenewalGap are the longest times between two successes. The lock's lease is renewed after a third of its TTL.
	WriteGap, ReadGap, RenewalGap time.Duration
	Errors                        map[string]int
}

// runApplication runs an application, and serves GET /acked, the number of acknowledged writes, and POST /stop.
func (r *runner) runApplication(ctx context.Context, listenAddress string) error {
	a := &application{runner: r, acked: map[string]int64{}, seen: map[string]int64{}, report: applicationReport{Errors: map[string]int{}}}
	var revision int64
	err := r.retry(ctx, func(ctx context.Context, c *clientv3.Client) error {
		got, err := c.Get(ctx, writtenPrefix)
		if err == nil {
			a.client, revision = c, got.Header.Revision
		}
		return err
	})
	if err == nil {
		a.lock, err = concurrency.NewSession(a.client, concurrency.WithTTL(lockSeconds))
	}
	if err == nil {
		err = concurrency.NewMutex(a.lock, lockPrefix).Lock(ctx)
	}
	if err != nil {
		return err
	}
	go a.watch(ctx, revision+1)
	go a.followRenewals(ctx)
	running, stop := context.WithCancel(ctx)
	defer stop()
	var loops sync.WaitGroup
	loops.Go(func() { a.repeat(running, "put", &a.report.WriteGap, a.write) })
	loops.Go(func() { a.repeat(running, "get", &a.report.ReadGap, a.read) })
	loops.Go(func() { a.competeForLock(running) })

	mux := http.NewServeMux()
	mux.HandleFunc("GET /acked", func(w http.ResponseWriter, _ *http.Request) {
		a.update(func() { fmt.Fprintln(w, len(a.acked)) })
	})
	mux.HandleFunc("POST /stop", func(w http.ResponseWriter, request *http.Request) {
		stop()
		loops.Wait()
		if err := a.countLosses(request.Context()); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		a.update(func() { _ = json.NewEncoder(w).Encode(a.report) })
	})
	return (&http.Server{Addr: listenAddress, Handler: mux, ReadHeaderTimeout: 10 * time.Second}).ListenAndServe()
}

func (a *application) update(change func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change()
}

// repeat makes one call after the other until the context is canceled, and records the longest time between two successes.
func (a *application) repeat(ctx context.Context, name string, longestGap *time.Duration, call func(context.Context, int) error) {
	for n, lastSuccess := 0, time.Now(); sleep(ctx, a.runner.pause); n++ {
		attempt, cancel := context.WithTimeout(context.WithoutCancel(ctx), a.runner.attemptTimeout)
		err := call(attempt, n)
		cancel()
		gap := time.Since(lastSuccess)
		a.update(func() {
			*longestGap = max(*longestGap, gap)
			if err != nil {
				a.report.Errors[name+": "+summarizeError(err)]++
			}
		})
		if err != nil {
			continue
		}
		if lastSuccess = time.Now(); gap > time.Second {
			fmt.Printf("%s %s succeeds after a gap of %s\n", lastSuccess.Format(time.StampMilli), name, gap)
		}
	}
}

func (a *application) write(ctx context.Context, n int) error {
	key := fmt.Sprintf("%s%06d", writtenPrefix, n)
	got, err := a.client.Put(ctx, key, "")
	if err == nil {
		a.update(func() { a.acked[key] = got.Header.Revision })
	}
	return err
}

func (a *application) read(ctx context.Context, _ int) error {
	_, err := a.client.Get(ctx, writtenPrefix)
	return err
}

// watch records why a watch ends. It then opens another after the last event, so that lost events are still counted.
// The pause lets clientv3 close the gRPC stream, whose token may be invalid.
func (a *application) watch(ctx context.Context, revision int64) {
	for isRunning := true; isRunning; isRunning = sleep(ctx, time.Second) {
		err := errors.New("the watch was closed")
		for response := range a.client.Watch(ctx, writtenPrefix, clientv3.WithPrefix(), clientv3.WithRev(revision)) {
			err = errors.Join(err, response.Err())
			for _, event := range response.Events {
				a.recordEvent(string(event.Kv.Key), event.Kv.ModRevision)
				revision = event.Kv.ModRevision + 1
			}
		}
		a.update(func() { a.report.WatchErrors = append(a.report.WatchErrors, err.Error()) })
	}
}

func (a *application) recordEvent(key string, revision int64) {
	a.update(func() {
		if _, isRepeated := a.seen[key]; isRepeated {
			a.report.WatchErrors = append(a.report.WatchErrors, "it has repeated "+key)
		}
		a.seen[key] = revision
	})
}

// competeForLock is the rival of the lock's owner. It connects anew for each attempt, like a pod that has just started.
func (a *application) competeForLock(ctx context.Context) {
	for sleep(ctx, time.Second) {
		if a.tryLock(ctx) {
			a.update(func() { a.report.TwoOwners = !a.hasLostLock() })
			return
		}
	}
}

func (a *application) tryLock(ctx context.Context) bool {
	c, err := a.runner.dial()
	if err != nil {
		return false
	}
	defer func() { _ = c.Close() }()
	ctx, cancel := context.WithTimeout(ctx, a.runner.attemptTimeout)
	defer cancel()
	if owners, err := c.Get(ctx, lockPrefix+"/", clientv3.WithPrefix()); err != nil || owners.Count > 0 {
		return false
	}
	session, err := concurrency.NewSession(c, concurrency.WithContext(ctx))
	return err == nil && concurrency.NewMutex(session, lockPrefix).TryLock(ctx) == nil
}

// followRenewals records the gaps between the renewals of the lock's lease. clientv3 shares those with the session, and sends no more.
func (a *application) followRenewals(ctx context.Context) {
	renewals, err := a.client.KeepAlive(ctx, a.lock.Lease())
	if err != nil {
		a.update(func() { a.report.Errors["renewal: "+summarizeError(err)]++ })
		return
	}

	for lastSuccess, isRenewed := time.Now(), true; isRenewed; lastSuccess = time.Now() {
		_, isRenewed = <-renewals
		a.update(func() { a.report.RenewalGap = max(a.report.RenewalGap, time.Since(lastSuccess)) })
	}
	a.logLostLock(ctx)
}

// logLostLock prints the lease's remaining TTL, which tells whether etcd has ended the lease, or only the client.
func (a *application) logLostLock(ctx context.Context) {
	lostAt := time.Now().Format(time.StampMilli)
	lease, err := a.client.TimeToLive(ctx, a.lock.Lease())
	if err != nil {
		fmt.Printf("%s the lock is lost, and its lease cannot be read: %v\n", lostAt, err)
		return
	}
	fmt.Printf("%s the lock is lost, and its lease has a TTL of %d\n", lostAt, lease.TTL)
}

func (a *application) hasLostLock() bool {
	select {
	case <-a.lock.Done():
		return true
	default:
		return false
	}
}

// countLosses compares the acknowledged writes with etcd's keys, and with the events once the watch has caught up.
func (a *application) countLosses(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	got, err := a.client.Get(ctx, writtenPrefix, clientv3.WithPrefix())
	if err != nil {
		return err
	}
	stored := map[string]int64{}
	for _, kv := range got.Kvs {
		stored[string(kv.Key)] = kv.ModRevision
	}
	for {
		var lostEvents int
		a.update(func() {
			lostEvents = a.countMissing(a.seen)
			a.report.Acked, a.report.LostWrites, a.report.LostEvents, a.report.LockLost = len(a.acked), a.countMissing(stored), lostEvents, a.hasLostLock()
		})
		if lostEvents == 0 || !sleep(ctx, readInterval) {
			return nil
		}
	}
}

func (a *application) countMissing(revisions map[string]int64) (n int) {
	for key, revision := range a.acked {
		if revisions[key] != revision {
			n++
		}
	}
	return n
}
