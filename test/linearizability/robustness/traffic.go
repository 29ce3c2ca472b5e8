package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"golang.org/x/time/rate"
)

var workloads = map[string]traffic.Traffic{"etcd": traffic.EtcdPutDeleteLease, "kubernetes": traffic.Kubernetes}

// The suite's defaults suit a run of seconds on an idle machine. This one lasts minutes, and the cost of the validation
// grows with the square of its length and with each request that times out.
const (
	requestsPerSecond = 30
	requestTimeout    = 3 * time.Second
	watchTimeout      = 5 * time.Second
	compactionPeriod  = 5 * time.Second
	// After slowDownAfter, the rate is halved. Otherwise the slowest machine would get a much longer history to validate.
	slowDownAfter = 2 * time.Minute
)

// recorder runs the suite's clients, which record their requests and the responses.
type recorder struct {
	workload traffic.Traffic
	clients  *client.ClientSet
	writer   *client.RecordingClient
	loops    sync.WaitGroup
	finish   chan struct{}
	// One watch on each endpoint stays open for the whole run. It ends when it has received lastRevision.
	lastRevision chan int64
	watchErr     chan error
}

func startTraffic(workload traffic.Traffic, endpoints []string) (r *recorder, err error) {
	traffic.RequestTimeout, traffic.WatchTimeout = requestTimeout, watchTimeout
	ctx, ids := context.Background(), identity.NewIDProvider()
	r = &recorder{
		workload: workload, clients: client.NewSet(ids, time.Now()),
		finish: make(chan struct{}), lastRevision: make(chan int64, 1), watchErr: make(chan error, 1),
	}
	if err := traffic.CheckEmptyDatabaseAtStart(ctx, errorLog, endpoints, r.clients); err != nil {
		return nil, err
	}
	if r.writer, err = r.clients.NewClient(endpoints); err != nil {
		return nil, err
	}
	go func() {
		r.watchErr <- client.CollectClusterWatchEvents(ctx, client.CollectClusterWatchEventsParam{
			Lg: errorLog, Endpoints: endpoints, MaxRevisionChan: r.lastRevision, ClientSet: r.clients,
		})
	}()
	if err := r.fragmentDatabase(); err != nil {
		return nil, err
	}
	profile := traffic.KeyValueVeryLow
	keys := traffic.RunTrafficLoopParam{
		QPSLimiter: rate.NewLimiter(requestsPerSecond, requestsPerSecond), IDs: ids, Finish: r.finish,
		NonUniqueRequestConcurrencyLimiter: traffic.NewConcurrencyLimiter(profile.MaxNonUniqueRequestConcurrency),

		LeaseIDStorage: identity.NewLeaseIDStorage(), KeyStore: traffic.NewKeyStore(10, "key"), Storage: traffic.NewKubernetesStorage(),
	}
	time.AfterFunc(slowDownAfter, func() { keys.QPSLimiter.SetLimit(requestsPerSecond / 2) })
	watches := traffic.RunWatchLoopParam{
		Config: traffic.WatchDefault, QPSLimiter: keys.QPSLimiter, KeyStore: keys.KeyStore, Storage: keys.Storage, Finish: r.finish, Logger: errorLog,
	}
	compactions := traffic.RunCompactLoopParam{Period: compactionPeriod, Finish: r.finish}
	return r, errors.Join(
		traffic.SimulateKeyValueTraffic(ctx, &r.loops, &profile, endpoints, r.clients, workload, keys),
		traffic.SimulateWatchTraffic(ctx, &r.loops, &watches.Config, endpoints, r.clients, workload, watches),
		traffic.SimulateCompactionTraffic(ctx, &r.loops, nil, endpoints, r.clients, workload, compactions),
	)
}

// fragmentDatabase writes 4 MiB that a later compaction frees. The suite's own values are too small to give the
// operator a reason to defragment, and the model accepts no write that is not recorded.
func (r *recorder) fragmentDatabase() error {
	for range 32 {
		if _, err := r.putUniqueValue("padding", 128<<10); err != nil {
			return err
		}
	}
	return nil
}

// putUniqueValue retries with a new value each time, so that the WAL shows which attempts were applied.
func (r *recorder) putUniqueValue(key string, paddingBytes int) (revision int64, err error) {
	err = retryOnError(func() error {
		ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
		defer cancel()
		response, err := r.writer.Put(ctx, key, strconv.Itoa(r.clients.IdentityProvider().NewRequestID())+strings.Repeat("v", paddingBytes))
		if err != nil {
			return fmt.Errorf("write the key %s: %w", key, err)
		}
		revision = response.Header.Revision
		return nil
	})
	return revision, err
}

// stopTraffic ends with a successful write, which the validation requires, and waits until every endpoint reports it.
func (r *recorder) stopTraffic() (history, error) {
	close(r.finish)
	r.loops.Wait()
	revision, err := r.putUniqueValue("tombstone", 0)
	if err != nil {
		return history{}, err
	}
	r.lastRevision <- revision
	select {
	case err = <-r.watchErr:
	case <-time.After(time.Minute):
		err = fmt.Errorf("a watch has not received the last revision, %d, within a minute", revision)
	}
	if err != nil {
		return history{}, err
	}
	config := validate.Config{ExpectRevisionUnique: r.workload.ExpectUniqueRevision()}
	return history{config: config, start: r.clients.BaseTime(), reports: r.clients.Reports()}, nil
}

func retryOnError(attempt func() error) (err error) {
	for range 20 {
		if err = attempt(); err == nil {
			break
		}
		time.Sleep(250 * time.Millisecond)
	}
	return err
}
