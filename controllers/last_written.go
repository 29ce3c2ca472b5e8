package controllers

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// latest keeps what was written last of each cluster, so that a reconcile that
// runs before the cache has seen it does not decide on the past. It saves
// conflicts; safety does not rest on it.
type latest struct {
	mu      sync.Mutex
	objects map[types.NamespacedName]remembered
}

type remembered struct {
	*v1alpha1.EtcdCluster
	at time.Time
}

// lag is how long a cache may be behind a write. What is older than that and still newer
// than the cache is of another history: the API server was restored from a backup of its own.
const lag = 10 * time.Second

// newer returns the cached object or the remembered one, whichever is newer.
func (l *latest) newer(cached *v1alpha1.EtcdCluster) *v1alpha1.EtcdCluster {
	l.mu.Lock()
	defer l.mu.Unlock()
	have, ok := l.objects[client.ObjectKeyFromObject(cached)]
	if !ok || have.UID != cached.UID || time.Since(have.at) >= lag {
		return cached
	}
	if order, err := resourceversion.CompareResourceVersion(have.ResourceVersion, cached.ResourceVersion); err == nil && order > 0 {
		return have.DeepCopy()
	}
	return cached
}

// remember keeps an object that a write returned.
func (l *latest) remember(written *v1alpha1.EtcdCluster) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.objects == nil {
		l.objects = map[types.NamespacedName]remembered{}
	}
	l.objects[client.ObjectKeyFromObject(written)] = remembered{written.DeepCopy(), time.Now()}
}

// forget drops what was kept of a cluster.
func (l *latest) forget(name types.NamespacedName) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.objects, name)
}
