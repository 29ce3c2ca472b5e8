package controllers

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/operator/resource"
)

// Cache limits, in serialized bytes. In memory, objects take two to three times as much.
const (
	// maxObjectBytes exceeds the size of any object that Quorate creates. A pod cannot have 64 environment variables
	// of 32 KiB, because its annotations repeat them and are limited to 256 KiB.
	maxObjectBytes = 640 << 10
	// maxCacheBytes is the budget that all namespaces share.
	maxCacheBytes = 96 << 20
	// Objects of up to smallObjectBytes are cached regardless of other namespaces, until their own namespace uses
	// smallObjectAllowance bytes. A normal cluster has few larger objects.
	smallObjectBytes     = 16 << 10
	smallObjectAllowance = maxCacheBytes / 8
)

// CacheBudget divides the operator's cache memory among namespaces, because a tenant can create any number of objects
// of a megabyte with Quorate's labels. A namespace may use only as much as remains free, which leaves memory for the
// next namespace.
//
// An object over the budget is cached as a stub that only identifies it. A namespace with a stub is not reconciled,
// because decisions would be based on incomplete data. A CacheBudget is safe for concurrent use.
type CacheBudget struct {
	mu             sync.Mutex
	objectBytes    map[objectID]int
	namespaceBytes map[string]int
	totalBytes     int
	// stubs holds the objects that are cached as stubs, by namespace.
	stubs map[string]map[objectID]bool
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

// NewCacheBudget returns an unused budget. Use the same budget for CacheOptions and Operator.
func NewCacheBudget() *CacheBudget {
	return &CacheBudget{objectBytes: map[objectID]int{}, namespaceBytes: map[string]int{}, stubs: map[string]map[objectID]bool{}}
}

func objectIDOf(o client.Object) objectID {
	return objectID{reflect.TypeOf(o), client.ObjectKeyFromObject(o), o.GetUID()}
}

// wrapTransform returns a cache transform that calls next, and replaces the result by a stub if it exceeds the budget.
func (b *CacheBudget) wrapTransform(next toolscache.TransformFunc) toolscache.TransformFunc {
	return func(in any) (any, error) {
		out, err := next(in)
		o, ok := out.(client.Object)
		if err != nil || !ok || isStub(o) || b.tryReserve(objectIDOf(o), serializedSize(o)) {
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

// serializedSize returns the size of an object in bytes: as protobuf for built-in kinds, and as JSON for custom resources.
func serializedSize(o client.Object) int {
	if sized, ok := o.(interface{ Size() int }); ok {
		return sized.Size()
	}
	encoded, _ := json.Marshal(o)
	return len(encoded)
}

// tryReserve replaces an object's reservation by one of size bytes. If that exceeds the budget, it records the object
// as a stub and returns false.
func (b *CacheBudget) tryReserve(id objectID, size int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.release(id)
	free := maxCacheBytes - b.totalBytes - size
	isSmall := size <= smallObjectBytes && b.namespaceBytes[id.Namespace] < smallObjectAllowance
	if !isSmall && (size > maxObjectBytes || b.namespaceBytes[id.Namespace]+size > free) {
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
	}
}

// describeStubs names the objects of a namespace that exceed the budget, for use in a message. It returns "" if there
// are none.
func (b *CacheBudget) describeStubs(namespace string) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	var names []string
	for o := range b.stubs[namespace] {
		names = append(names, fmt.Sprintf("%s %q", o.kind.Elem().Name(), o.Name))
	}
	switch len(names) {
	case 0:
		return ""
	case 1:
		return names[0]
	default:
		return fmt.Sprintf("%s and %d more objects", slices.Min(names), len(names)-1)
	}
}

// releaseOnDelete registers informer handlers that free the reservations of deleted objects.
func (b *CacheBudget) releaseOnDelete(ctx context.Context, caches cache.Cache) error {
	ownKinds := []client.Object{&v1alpha1.EtcdCluster{}, &v1alpha1.EtcdBackup{}, &v1alpha1.EtcdBackupSchedule{}, &v1alpha1.EtcdRestore{}, &v1alpha1.EtcdUser{}}
	for _, kind := range append(managedKinds(), ownKinds...) {
		informer, err := caches.GetInformer(ctx, kind)
		if err != nil {
			return fmt.Errorf("watch %T: %w", kind, err)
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
			return fmt.Errorf("watch the deletion of %T: %w", kind, err)
		}
	}
	return nil
}
