package controllers

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/operator/resource"
)

// Cache limits, in the bytes of chargedSize. The live heap of a normal fleet is up to 3.4 times as large.
const (
	// maxObjectBytes exceeds the size of any object that Quorate creates. A pod cannot have 64 environment variables
	// of 32 KiB, because its annotations repeat them and are limited to 256 KiB.
	maxObjectBytes = 640 << 10
	// smallObjectBytes exceeds the size of most objects of a normal cluster.
	smallObjectBytes = 16 << 10
	// builtInOverheadBytes accounts for the many empty fields of built-in kinds, which take memory but are not serialized.
	builtInOverheadBytes = 1 << 10
)

// DefaultMemoryLimit is the limit in the operator's manifest, in bytes. It is assumed if there is no limit.
const DefaultMemoryLimit = 512 << 20

// CacheBudget divides the operator's cache memory among namespaces, because a tenant can create any number of objects
// of a megabyte with Quorate's labels. A namespace may use only as much as remains free, which leaves memory for the
// next namespace.
//
// An object over the budget is cached as a stub that only identifies it. A namespace with a stub is not reconciled,
// because decisions would be based on incomplete data. A CacheBudget is safe for concurrent use.
type CacheBudget struct {
	// maxBytes is the budget that all namespaces share.
	maxBytes int
	// warnings limits the log lines about an exceeded budget.
	warnings rate.Sometimes

	mu             sync.Mutex
	objectBytes    map[objectID]int
	namespaceBytes map[string]int
	totalBytes     int
	// stubs holds the objects that are cached as stubs, by namespace.
	stubs map[string]map[objectID]bool
	// namedStubs holds the stub that messages name, by namespace, so that not every reconcile searches for it.
	namedStubs map[string]objectID
	// forbidden tracks the namespaces whose caches are incomplete because of missing permissions.
	forbidden forbiddenNamespaces
	// reads limits the bytes that reconciles read directly from the API server.
	reads bounds.ReadBudget
}

type objectID struct {
	kind reflect.Type
	types.NamespacedName
	uid types.UID // A new object of the same name may arrive before the old one is released.
}

// NewCacheBudget returns an unused budget for DefaultMemoryLimit.
func NewCacheBudget() *CacheBudget { return NewCacheBudgetFor(DefaultMemoryLimit) }

// NewCacheBudgetFor returns an unused budget for an operator that may use memoryLimit bytes. Use the same budget for
// CacheOptions and Operator.
func NewCacheBudgetFor(memoryLimit int64) *CacheBudget {
	return &CacheBudget{
		maxBytes: int(memoryLimit / 5), warnings: rate.Sometimes{Interval: time.Minute},
		objectBytes: map[objectID]int{}, namespaceBytes: map[string]int{}, stubs: map[string]map[objectID]bool{}, namedStubs: map[string]objectID{},
	}
}

func (id objectID) String() string { return fmt.Sprintf("%s %q", id.kind.Elem().Name(), id.Name) }

func objectIDOf(o client.Object) objectID {
	return objectID{reflect.TypeOf(o), client.ObjectKeyFromObject(o), o.GetUID()}
}

// wrapTransform returns a cache transform that calls next, and replaces the result by a stub if it exceeds the budget.
func (b *CacheBudget) wrapTransform(next toolscache.TransformFunc) toolscache.TransformFunc {
	return func(in any) (any, error) {
		out, err := next(in)
		o, ok := out.(client.Object)
		if err != nil || !ok || isStub(o) || b.tryReserve(objectIDOf(o), chargedSize(o)) {
			return out, err
		}
		stub := resource.EmptyLike(o)
		stub.SetNamespace(o.GetNamespace())
		stub.SetName(o.GetName())
		stub.SetUID(o.GetUID())
		stub.SetResourceVersion(o.GetResourceVersion())
		stub.SetLabels(map[string]string{resource.ManagedByLabel: resource.ManagedByValue, v1alpha1.LabelCluster: o.GetLabels()[v1alpha1.LabelCluster]})
		return stub, nil
	}
}

// isStub reports whether o is a stub from wrapTransform. Only stubs have no creation timestamp.
func isStub(o client.Object) bool {
	created := o.GetCreationTimestamp()
	return created.IsZero()
}

// chargedSize returns the bytes that an object takes from the budget. It measures built-in kinds as protobuf, and
// custom resources as JSON.
func chargedSize(o client.Object) int {
	if sized, ok := o.(interface{ Size() int }); ok {
		return sized.Size() + builtInOverheadBytes
	}
	encoded, _ := json.Marshal(o)
	return len(encoded)
}

// tryReserve replaces an object's reservation by one of size bytes. If that exceeds the budget, it records the object
// as a stub and returns false.
func (b *CacheBudget) tryReserve(id objectID, size int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	previous := b.objectBytes[id]
	b.release(id)
	fits := size <= previous || b.hasRoom(id.Namespace, size)
	if !fits || b.totalBytes > b.maxBytes {
		b.warnings.Do(func() {
			ctrl.Log.Error(nil, "The memory budget for cached objects, or a namespace's share of it, is used up. "+advice.RaiseOperatorMemory.Text,
				"namespace", id.Namespace, "object", id.String(), "cached", fits, "usedBytes", b.totalBytes, "budgetBytes", b.maxBytes)
		})
	}
	if !fits {
		if b.stubs[id.Namespace] == nil {
			b.stubs[id.Namespace] = map[objectID]bool{}
		}
		b.stubs[id.Namespace][id] = true
		return false
	}
	b.objectBytes[id] = size
	b.namespaceBytes[id.Namespace] += size
	b.totalBytes += size
	return true
}

// hasRoom reports whether a namespace may cache size more bytes. The caller must hold b.mu.
//
// Small objects of a small namespace may overdraw the budget, so that a few large namespaces cannot exclude it. New
// namespaces are refused first, which leaves room for the existing clusters to be repaired.
func (b *CacheBudget) hasRoom(namespace string, size int) bool {
	used, free := b.namespaceBytes[namespace], b.maxBytes-b.totalBytes-size
	switch {
	case size > smallObjectBytes || used >= b.maxBytes/16:
		return size <= maxObjectBytes && used+size <= free
	case used == 0:
		return free >= -b.maxBytes/8
	default:
		return free >= -b.maxBytes/4
	}
}

// usage returns the used part of the budget, where 1 means all. A namespace may use only as much as remains free, so the
// largest one counts twice.
func (b *CacheBudget) usage() float64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	largest := 0
	for _, used := range b.namespaceBytes {
		largest = max(largest, used)
	}
	return float64(b.totalBytes+largest) / float64(b.maxBytes)
}

// release frees an object's reservation. The caller must hold b.mu.
func (b *CacheBudget) release(id objectID) {
	size := b.objectBytes[id]
	delete(b.objectBytes, id)
	b.totalBytes -= size
	if b.namespaceBytes[id.Namespace] -= size; b.namespaceBytes[id.Namespace] == 0 {
		delete(b.namespaceBytes, id.Namespace)
	}
	if delete(b.stubs[id.Namespace], id); len(b.stubs[id.Namespace]) == 0 {
		delete(b.stubs, id.Namespace)
		delete(b.namedStubs, id.Namespace)
	}
}

// describeStubs names the objects of a namespace that exceed the budget, for use in a message. It returns "" if there
// are none.
func (b *CacheBudget) describeStubs(namespace string) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	stubs := b.stubs[namespace]
	if len(stubs) == 0 {
		return ""
	}
	if !stubs[b.namedStubs[namespace]] {
		b.namedStubs[namespace] = slices.MinFunc(slices.Collect(maps.Keys(stubs)), func(x, y objectID) int { return cmp.Compare(x.Name, y.Name) })
	}
	if len(stubs) == 1 {
		return b.namedStubs[namespace].String()
	}
	return fmt.Sprintf("%s and %d more objects", b.namedStubs[namespace], len(stubs)-1)
}

// releaseOnDelete registers informer handlers that free the reservations of deleted objects.
func (b *CacheBudget) releaseOnDelete(ctx context.Context, caches cache.Cache) error {
	ownKinds := []client.Object{
		&v1alpha1.EtcdCluster{}, &v1alpha1.EtcdBackup{}, &v1alpha1.EtcdBackupStore{}, &v1alpha1.EtcdBackupSchedule{}, &v1alpha1.EtcdRestore{}, &v1alpha1.EtcdUser{},
	}
	for _, kind := range append(managedKinds(), ownKinds...) {
		informer, err := caches.GetInformer(ctx, kind)
		if err != nil {
			return fmt.Errorf("watch %s: %w", resource.KindOf(kind), err)
		}
		_, err = informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{DeleteFunc: func(deleted any) {
			if tombstone, ok := deleted.(toolscache.DeletedFinalStateUnknown); ok {
				deleted = tombstone.Obj
			}
			if o, ok := deleted.(client.Object); ok {
				b.mu.Lock()
				defer b.mu.Unlock()
				b.release(objectIDOf(o))
			}
		}})
		if err != nil {
			return fmt.Errorf("watch the deletion of %s: %w", resource.KindOf(kind), err)
		}
	}
	return nil
}
