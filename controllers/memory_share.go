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

// What the caches hold at most, in bytes as the objects are sent. In memory they take two to three times as much.
const (
	// maxObject is more than any object has that Quorate made: 64 variables of 32 KiB are too many
	// for the annotations, which end at 256 KiB and repeat them.
	maxObject = 640 << 10
	// maxAll is what all namespaces share.
	maxAll = 96 << 20
	// smallObject is held whatever others take, until a namespace has fewSmall: an honest cluster has few larger ones.
	smallObject = 16 << 10
	fewSmall    = maxAll / 8
)

// Room shares the operator's memory among namespaces. A tenant makes objects as large as a megabyte, as many as they like, with
// Quorate's labels. One namespace may take as much as it leaves free, so there is room for the next one. Of an object
// beyond that only the name is kept, and nothing is done in its namespace while that is so: what Quorate cannot see, it must not judge.
type Room struct {
	mu   sync.Mutex
	held map[held]int // bytes by object
	used map[string]int
	all  int
	// left are the objects of which only the name is kept, by namespace.
	left map[string]map[held]bool
	// forbidden is the other cause for which the caches lack objects.
	forbidden forbidden
	// reads are what passes read beside the caches.
	reads bounds.Reads
}

type held struct {
	kind reflect.Type
	types.NamespacedName
	uid types.UID // another object of the same name may have come before this one is forgotten
}

// NewRoom has nothing in it.
func NewRoom() *Room {
	return &Room{held: map[held]int{}, used: map[string]int{}, left: map[string]map[held]bool{}}
}

func heldAs(o client.Object) held {
	return held{reflect.TypeOf(o), client.ObjectKeyFromObject(o), o.GetUID()}
}

// transform keeps of an object as much as there is room for.
func (r *Room) transform(next toolscache.TransformFunc) toolscache.TransformFunc {
	return func(in any) (any, error) {
		out, err := next(in)
		o, ok := out.(client.Object)
		if err != nil || !ok || onlyName(o) || r.take(heldAs(o), sizeOf(o)) {
			return out, err
		}
		name := resource.EmptyLike(o)
		name.SetNamespace(o.GetNamespace())
		name.SetName(o.GetName())
		name.SetUID(o.GetUID())
		name.SetResourceVersion(o.GetResourceVersion())
		name.SetLabels(map[string]string{resource.ManagedByLabel: resource.ManagedByValue, v1alpha1.LabelCluster: o.GetLabels()[v1alpha1.LabelCluster]})
		return name, nil
	}
}

// onlyName reports whether this is what transform left of an object: no other lacks that time.
func onlyName(o client.Object) bool {
	created := o.GetCreationTimestamp()
	return created.IsZero()
}

// sizeOf is the size of an object as it is sent. Kubernetes' own kinds know theirs.
func sizeOf(o client.Object) int {
	if sized, knows := o.(interface{ Size() int }); knows {
		return sized.Size()
	}
	text, _ := json.Marshal(o)
	return len(text)
}

// take reports whether there is room for an object, in place of what is held of it.
func (r *Room) take(o held, size int) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.forget(o)
	free := maxAll - r.all - size
	isSmall := size <= smallObject && r.used[o.Namespace] < fewSmall
	if !isSmall && (size > maxObject || r.used[o.Namespace]+size > free) {
		if r.left[o.Namespace] == nil {
			r.left[o.Namespace] = map[held]bool{}
		}
		r.left[o.Namespace][o] = true
		return false
	}
	r.held[o] = size
	r.used[o.Namespace] += size
	r.all += size
	return true
}

func (r *Room) forget(o held) {
	size := r.held[o]
	delete(r.held, o)
	r.all -= size
	if r.used[o.Namespace] -= size; r.used[o.Namespace] == 0 {
		delete(r.used, o.Namespace)
	}
	if delete(r.left[o.Namespace], o); len(r.left[o.Namespace]) == 0 {
		delete(r.left, o.Namespace)
	}
}

// missing describes what there is no room for in a namespace; it is empty where everything is held.
func (r *Room) missing(namespace string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var names []string
	for o := range r.left[namespace] {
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

// forgetDeleted frees the room of what is deleted.
func (r *Room) forgetDeleted(ctx context.Context, caches cache.Cache) error {
	for _, kind := range append(managedKinds(), &v1alpha1.EtcdCluster{}, &v1alpha1.EtcdBackup{}, &v1alpha1.EtcdBackupSchedule{}, &v1alpha1.EtcdRestore{}) {
		informer, err := caches.GetInformer(ctx, kind)
		if err != nil {
			return fmt.Errorf("watch %T: %w", kind, err)
		}
		_, err = informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{DeleteFunc: func(gone any) {
			if last, ok := gone.(toolscache.DeletedFinalStateUnknown); ok {
				gone = last.Obj
			}
			if o, ok := gone.(client.Object); ok {
				r.mu.Lock()
				defer r.mu.Unlock()
				r.forget(heldAs(o))
			}
		}})
		if err != nil {
			return fmt.Errorf("watch the deletion of %T: %w", kind, err)
		}
	}
	return nil
}
