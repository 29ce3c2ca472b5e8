package member

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
)

// This file has the workload of TestHonestWorkloads that sends the requests of kube-apiserver, through the same client package.
// It omits the compactor, which would remove the deleted keys of all workloads.

const (
	storageWriters = 8
	// objectsPerWriter are created and updated. Every second one is then deleted.
	objectsPerWriter = 8
	// eventsPerLease is the default of kube-apiserver's lease manager.
	eventsPerLease = 1000
)

func runKubernetesStorage(ctx context.Context, c *clientv3.Client, dir string) error {
	const objects = storageWriters * objectsPerWriter
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
	defer cancel()
	store := kubernetes.Client{Client: c}
	cache, listedAt, err := listInPages(ctx, store, dir+"/")
	if err != nil {
		return err
	}
	watch := c.Watch(ctx, dir+"/", clientv3.WithPrefix(), clientv3.WithRev(listedAt+1), clientv3.WithPrevKV(), clientv3.WithProgressNotify())
	err = runWorkers(ctx, storageWriters, objectsPerWriter, func(ctx context.Context, writer, i int) error {
		return writeObject(ctx, store, fmt.Sprintf("%s/pod-%d-%d", dir, writer, i), i%2 == 0)
	})
	if err != nil {
		return err
	}
	if err := recordEvents(ctx, store, dir); err != nil {
		return err
	}
	if err := checkKeyCount(ctx, c, dir, objects/2+eventsPerLease); err != nil {
		return err
	}
	stored, listedAt, err := listInPages(ctx, store, dir+"/")
	if err != nil {
		return err
	}
	if err := cache.catchUp(ctx, c, watch, listedAt); err != nil {
		return err
	}
	if !maps.Equal(cache, stored) {
		return fmt.Errorf("the watch cache with %d keys differs from the list with %d", len(cache), len(stored))
	}
	return nil
}

// writeObject creates an object, updates it after a conflict, and optionally deletes it.
func writeObject(ctx context.Context, store kubernetes.Client, key string, thenDelete bool) error {
	object := []byte(strings.Repeat("x", 4<<10))
	created, err := store.OptimisticPut(ctx, key, object, 0, kubernetes.PutOptions{})
	if err != nil || !created.Succeeded {
		return inStep("create", cmp.Or(err, errors.New("the object exists")))
	}
	stale, err := store.OptimisticPut(ctx, key, object, created.Revision-1, kubernetes.PutOptions{GetOnFailure: true})
	if err != nil || stale.KV == nil {
		return inStep("update a stale object", cmp.Or(err, errors.New("the response lacks the current object")))
	}
	updated, err := store.OptimisticPut(ctx, key, object, stale.KV.ModRevision, kubernetes.PutOptions{GetOnFailure: true})
	if err != nil || !updated.Succeeded {
		return inStep("update", cmp.Or(err, errors.New("conflict")))
	}
	current, err := store.Get(ctx, key, kubernetes.GetOptions{})
	if err != nil || current.KV == nil || current.KV.ModRevision != updated.Revision {
		return inStep("get", cmp.Or(err, errors.New("the update is missing")))
	}
	if thenDelete {
		if deleted, err := store.OptimisticDelete(ctx, key, updated.Revision, kubernetes.DeleteOptions{GetOnFailure: true}); err != nil || !deleted.Succeeded {
			return inStep("delete", cmp.Or(err, errors.New("conflict")))
		}
	}
	return nil
}

// recordEvents fills one lease. For a user other than root, etcd checks the permission for all keys of the lease at each put.
func recordEvents(ctx context.Context, store kubernetes.Client, dir string) error {
	lease, err := store.Grant(ctx, 60*60)
	if err != nil {
		return fmt.Errorf("grant: %w", err)
	}
	return runWorkers(ctx, storageWriters, eventsPerLease/storageWriters, func(ctx context.Context, writer, i int) error {
		_, err := store.OptimisticPut(ctx, fmt.Sprintf("%s/event-%d-%d", dir, writer, i), []byte("Scheduled"), 0, kubernetes.PutOptions{LeaseID: lease.ID})
		return inStep("create an event", err)
	})
}

// watchCache has the modification revision of each key.
type watchCache map[string]int64

// listInPages reads all pages at the revision of the first.
func listInPages(ctx context.Context, store kubernetes.Client, prefix string) (_ watchCache, revision int64, _ error) {
	listed, options := watchCache{}, kubernetes.ListOptions{Limit: 500}
	for {
		page, err := store.List(ctx, prefix, options)
		if err != nil {
			return nil, 0, fmt.Errorf("list: %w", err)
		}
		options.Revision = cmp.Or(options.Revision, page.Revision)
		for _, kv := range page.Kvs {
			listed[string(kv.Key)], options.Continue = kv.ModRevision, string(kv.Key)+"\x00"
		}
		if page.Count == int64(len(page.Kvs)) {
			return listed, options.Revision, nil
		}
	}
}

// catchUp applies events until a progress notification reaches revision, as a consistent read from the watch cache does.
// etcd ignores a progress request while the watch lags, so the request is repeated at kube-apiserver's interval.
func (w watchCache) catchUp(ctx context.Context, c *clientv3.Client, watch clientv3.WatchChan, revision int64) error {
	retry := time.NewTicker(100 * time.Millisecond)
	defer retry.Stop()
	for {
		select {
		case <-retry.C:
			if err := c.RequestProgress(ctx); err != nil {
				return fmt.Errorf("request progress: %w", err)
			}
		case response, isOpen := <-watch:
			if !isOpen || response.Err() != nil {
				return inStep("watch", cmp.Or(response.Err(), ctx.Err(), errors.New("closed")))
			}
			if response.IsProgressNotify() && response.Header.Revision >= revision {
				return nil
			}
			for _, event := range response.Events {
				if err := w.apply(event); err != nil {
					return err
				}
			}
		}
	}
}

func (w watchCache) apply(event *clientv3.Event) error {
	key := string(event.Kv.Key)
	if cached, exists := w[key]; exists != (event.PrevKv != nil) || exists && event.PrevKv.ModRevision != cached {
		return fmt.Errorf("the event for %s at revision %d does not follow revision %d", key, event.Kv.ModRevision, cached)
	}
	if w[key] = event.Kv.ModRevision; event.Type == mvccpb.DELETE {
		delete(w, key)
	}
	return nil
}
