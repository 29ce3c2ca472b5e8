package fleet

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/test/apiserver"
	"github.com/quorate/quorate/test/simcluster"
)

const (
	nodeCount        = 30
	parallelRequests = 16
	progressInterval = 10 * time.Second
)

// Fleet is a kube-apiserver with simulated clusters.
type Fleet struct {
	// Client has all permissions and no cache.
	Client client.Client

	logf           func(format string, args ...any)
	env            *apiserver.Server
	operatorConfig *rest.Config
	metricsIP      string // where all operators serve their metrics
	cache          cache.Cache
	queue          workqueue.TypedRateLimitingInterface[*Cluster]
	cancel         context.CancelFunc
	workers        sync.WaitGroup

	mu        sync.Mutex
	clusters  map[client.ObjectKey]*Cluster
	operators map[*Operator]bool // started and not stopped
}

// Start starts a fleet without clusters and operators. root is the repository's directory, and logf receives progress
// messages.
func Start(ctx context.Context, root string, logf func(format string, args ...any)) (_ *Fleet, err error) {
	log.SetLogger(logr.Discard())
	f := &Fleet{logf: logf, metricsIP: simcluster.NextAddress(), clusters: map[client.ObjectKey]*Cluster{}, operators: map[*Operator]bool{}}
	ctx, f.cancel = context.WithCancel(ctx)
	defer func() {
		if err != nil {
			f.Stop()
		}
	}()
	f.env, err = apiserver.Start(apiserver.Options{Flags: map[string]string{
		"service-cluster-ip-range":  "10.0.0.0/16",
		"disable-admission-plugins": "ServiceAccount,TaintNodesByCondition,LimitRanger,ResourceQuota",
	}})
	if err != nil {
		return nil, err
	}
	f.Client = f.env.Client
	if err := f.authorizeOperators(ctx, root); err != nil {
		return nil, fmt.Errorf("authorize the operator: %w", err)
	}
	for n := range nodeCount {
		node := &corev1.Node{
			Name: nodeName(n), Labels: map[string]string{corev1.LabelHostname: nodeName(n), corev1.LabelOSStable: "linux"},
		}
		if err := f.Client.Create(ctx, node); err != nil {
			return nil, err
		}
	}
	return f, f.startControllers(ctx)
}

func nodeName(n int) string { return fmt.Sprintf("node-%d", n%nodeCount) }

// Stop ends all operators, members and the API server.
func (f *Fleet) Stop() {
	for _, o := range f.listOperators() {
		o.Stop()
	}
	f.cancel()
	f.workers.Wait()
	for _, c := range f.clusters {
		c.mu.Lock()
		for _, m := range c.members {
			m.stopProcess()
		}
		c.mu.Unlock()
	}
	if f.env != nil {
		_ = f.env.Stop()
	}
}

// Await waits until check returns nil. It fails after the timeout, or as soon as an operator exits without Stop.
func (f *Fleet) Await(ctx context.Context, goal string, timeout time.Duration, check func() error) error {
	start, lastProgress := time.Now(), time.Now()
	for {
		err := check()
		if err == nil {
			return nil
		}
		for _, o := range f.listOperators() {
			if exit := o.ExitError(); exit != nil {
				return fmt.Errorf("wait for %s: %w", goal, exit)
			}
		}
		if time.Since(start) > timeout {
			return fmt.Errorf("wait %s for %s: %w", timeout, goal, err)
		}
		if time.Since(lastProgress) > progressInterval {
			lastProgress = time.Now()
			f.logf("waiting for %s (%s): %v", goal, time.Since(start).Round(time.Second), err)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// AwaitAll waits until the condition holds for all clusters at once.
func (f *Fleet) AwaitAll(ctx context.Context, goal string, timeout time.Duration, clusters []*Cluster, condition func(*Cluster) bool) error {
	return f.Await(ctx, goal, timeout, func() error {
		var pending []*Cluster
		for _, c := range clusters {
			if !condition(c) {
				pending = append(pending, c)
			}
		}
		if len(pending) > 0 {
			return fmt.Errorf("%d of %d clusters are left, such as %s", len(pending), len(clusters), pending[0])
		}
		return nil
	})
}

// ForEach calls do for several clusters at a time, and stops at the first error.
func (f *Fleet) ForEach(ctx context.Context, activity string, clusters []*Cluster, do func(*Cluster, context.Context) error) error {
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(parallelRequests)
	lastProgress := time.Now()
	for i := 0; i < len(clusters) && groupCtx.Err() == nil; i++ {
		group.Go(func() error {
			if err := do(clusters[i], groupCtx); err != nil {
				return fmt.Errorf("%s: %s: %w", activity, clusters[i].Key, err)
			}
			return nil
		})
		if time.Since(lastProgress) > progressInterval {
			lastProgress = time.Now()
			f.logf("%s: %d of %d clusters", activity, i, len(clusters))
		}
	}
	return cmp.Or(group.Wait(), ctx.Err())
}
