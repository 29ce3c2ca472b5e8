//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/promise"
)

// The application of each site has this EtcdUser, and writes below this prefix.
const (
	writerUser   = "orders"
	writerPrefix = "/orders/"
)

// siteWrites runs one application on each site, which tries to write all the time. So a passive site that accepts a write is noticed.
type siteWrites struct {
	c *cluster
	// stop returns once no application writes.
	stop func()

	mu sync.Mutex
	// acknowledged is ordered by time.
	acknowledged []siteWrite
	lastErrors   map[string]error
}

// siteWrite is an acknowledged put of a new key.
type siteWrite struct {
	site, key string
	revision  int64
	time      time.Time
	// isGivenUp is true if a failover may lose the write.
	isGivenUp bool
}

func (c *cluster) startSiteWrites(sites map[string]*environment) *siteWrites {
	ctx, cancel := context.WithCancel(context.Background())
	var applications sync.WaitGroup
	w := &siteWrites{c: c, lastErrors: map[string]error{}, stop: func() { cancel(); applications.Wait() }}
	c.t.Cleanup(w.stop)

	for site, e := range sites {
		applications.Go(func() { w.runApplication(ctx, site, e) })
	}
	return w
}

// runApplication reads its site's address and credentials once, and connects again after each failure.
func (w *siteWrites) runApplication(ctx context.Context, site string, e *environment) {
	var config *clientv3.Config
	for connection := 0; ctx.Err() == nil; connection++ {
		var err error
		if config == nil {
			config, err = w.readConfig(ctx, e)
		}
		if err == nil {
			err = w.writeUntilFailure(ctx, *config, site, connection)
		}

		w.mu.Lock()
		w.lastErrors[site] = err
		w.mu.Unlock()
		time.Sleep(pollInterval)
	}
}

func (w *siteWrites) readConfig(ctx context.Context, e *environment) (*clientv3.Config, error) {
	secret, service := &corev1.Secret{}, &corev1.Service{}
	if err := e.Get(ctx, w.c.key(w.c.name+"-user-"+writerUser), secret); err != nil {
		return nil, err
	}
	if err := e.Get(ctx, w.c.key(w.c.name+"-client"), service); err != nil {
		return nil, err
	}

	tlsConfig, err := tlsConfigFromSecret(secret)
	if err != nil {
		return nil, err
	}
	tlsConfig.ServerName = w.c.serviceHost()
	return new(newClientConfig(net.JoinHostPort(service.Spec.ClusterIP, strconv.Itoa(clientPort)), tlsConfig)), nil
}

func (w *siteWrites) writeUntilFailure(ctx context.Context, config clientv3.Config, site string, connection int) error {
	client, err := clientv3.New(config)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()

	for i := 0; ; i++ {
		key := fmt.Sprintf("%s%s/%d/%d", writerPrefix, site, connection, i)
		attempt, cancel := context.WithTimeout(ctx, lightLoad.attemptTimeout)
		response, err := client.Put(attempt, key, "")
		cancel()
		if err != nil {
			return err
		}

		w.mu.Lock()
		w.acknowledged = append(w.acknowledged, siteWrite{site: site, key: key, revision: response.Header.Revision, time: time.Now()})
		w.mu.Unlock()
		time.Sleep(lightLoad.interval)
	}
}

func (w *siteWrites) list() []siteWrite {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.acknowledged)
}

func (w *siteWrites) lastRevision() int64 {
	writes := w.list()
	return writes[len(writes)-1].revision
}

// waitForSite waits until a site has acknowledged more writes. It returns the time of its first one since it took over.
func (w *siteWrites) waitForSite(site string) time.Time {
	w.c.t.Helper()
	const wanted = 20
	before := len(w.list())
	eventually(w.c.t, longTimeout, site+" accepts writes", func(context.Context) error {
		w.mu.Lock()
		defer w.mu.Unlock()
		if count := len(w.acknowledged); count < before+wanted || w.acknowledged[count-1].site != site {
			return fmt.Errorf("%d new writes; the last errors are %v", count-before, w.lastErrors)
		}
		return nil
	})

	writes := w.list()
	first := len(writes) - 1
	for first > 0 && writes[first-1].site == site {
		first--
	}
	return writes[first].time
}

// giveUp accepts the loss of a site's writes after a revision. It returns the time between the last write that is kept and the last one.
func (w *siteWrites) giveUp(site string, kept int64) (lost time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()

	var lastKept time.Time
	for i, write := range w.acknowledged {
		if write.site != site {
			continue
		}
		if write.revision <= kept {
			lastKept = write.time
		}
		w.acknowledged[i].isGivenUp = write.revision > kept
		lost = write.time.Sub(lastKept)
	}
	return lost
}

// assertStored checks that the cluster has each acknowledged write at its revision, and none that was given up.
func (w *siteWrites) assertStored(client *clientv3.Client) {
	w.c.t.Helper()
	writes := w.list()
	response, err := client.Get(callContext(w.c.t), writerPrefix, clientv3.WithPrefix())
	must(w.c.t, err)
	stored := map[string]int64{}
	for _, kv := range response.Kvs {
		stored[string(kv.Key)] = kv.ModRevision
	}

	wrong := slices.DeleteFunc(slices.Clone(writes), func(write siteWrite) bool { return write.isGivenUp != (stored[write.key] == write.revision) })
	if len(wrong) > 0 {
		promise.Broken(w.c.t, "%d of %d acknowledged writes are lost or have come back, first %+v", len(wrong), len(writes), wrong[0])
	}
}

// assertOneSiteAtATime checks that revisions have only risen. A site that writes after the other has taken over has lower ones.
func (w *siteWrites) assertOneSiteAtATime() {
	w.c.t.Helper()
	writes := w.list()
	for i := 1; i < len(writes); i++ {
		if writes[i].revision <= writes[i-1].revision {
			promise.Broken(w.c.t, "the write %+v was acknowledged after %+v", writes[i], writes[i-1])
			return
		}
	}
	w.c.t.Logf("%d writes were acknowledged", len(writes))
}
