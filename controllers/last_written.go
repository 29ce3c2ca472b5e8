package controllers

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// writeCache holds the last written version of each EtcdCluster, so that a reconcile does not use stale data while the
// informer cache catches up. It only avoids conflicts. Safety does not depend on it.
type writeCache struct {
	mu      sync.Mutex
	objects map[types.NamespacedName]writeCacheEntry
}

type writeCacheEntry struct {
	*v1alpha1.EtcdCluster
	writtenAt time.Time
}

// maxCacheLag is how long the informer cache may lag behind a write. If the written resourceVersion is still higher
// after that time, the API server was restored from a backup, and the entry is ignored.
const maxCacheLag = 10 * time.Second

// newestVersion returns the cached object or the last written one, whichever is newer.
func (w *writeCache) newestVersion(cached *v1alpha1.EtcdCluster) *v1alpha1.EtcdCluster {
	w.mu.Lock()
	defer w.mu.Unlock()
	entry, ok := w.objects[client.ObjectKeyFromObject(cached)]
	if !ok || entry.UID != cached.UID || time.Since(entry.writtenAt) >= maxCacheLag {
		return cached
	}
	if order, err := resourceversion.CompareResourceVersion(entry.ResourceVersion, cached.ResourceVersion); err == nil && order > 0 {
		return entry.DeepCopy()
	}
	return cached
}

// store saves a copy of the object that a write returned.
func (w *writeCache) store(written *v1alpha1.EtcdCluster) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.objects == nil {
		w.objects = map[types.NamespacedName]writeCacheEntry{}
	}
	w.objects[client.ObjectKeyFromObject(written)] = writeCacheEntry{written.DeepCopy(), time.Now()}
}

// forget drops the entry of a cluster.
func (w *writeCache) forget(name types.NamespacedName) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.objects, name)
}
