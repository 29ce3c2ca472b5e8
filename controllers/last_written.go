package controllers

import (
	"time"

	"k8s.io/apimachinery/pkg/util/resourceversion"

	"github.com/quorate/quorate/api/v1alpha1"
)

// writeCache holds the last written version of an EtcdCluster, so that a reconcile does not use stale data while the
// informer cache catches up. It only avoids conflicts. Safety does not depend on it.
type writeCache struct {
	written   *v1alpha1.EtcdCluster
	writtenAt time.Time
}

// maxCacheLag is how long the informer cache may lag behind a write. If the written resourceVersion is still higher
// after that time, the API server was restored from a backup, and the entry is ignored.
const maxCacheLag = 10 * time.Second

// newestVersion returns the cached object or the last written one, whichever is newer.
func (w *writeCache) newestVersion(cached *v1alpha1.EtcdCluster) *v1alpha1.EtcdCluster {
	if w.written != nil && time.Since(w.writtenAt) < maxCacheLag {
		if order, err := resourceversion.CompareResourceVersion(w.written.ResourceVersion, cached.ResourceVersion); err == nil && order > 0 {
			return w.written.DeepCopy()
		}
	}
	w.written = nil // The copy is no longer needed.
	return cached
}

// store saves a copy of the object that a write returned.
func (w *writeCache) store(written *v1alpha1.EtcdCluster) {
	w.written, w.writtenAt = written.DeepCopy(), time.Now()
	w.written.ManagedFields = nil // as in the informer cache
}
