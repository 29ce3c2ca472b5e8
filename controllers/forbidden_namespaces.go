package controllers

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
)

// forbidden knows the namespaces of --watch-namespaces in which the operator may not list a kind. Its RoleBinding goes with a
// namespace that is deleted, and a tenant can change it at any time. No controller starts before all caches are filled, so
// such a cache starts empty. Nothing is done in its namespace until it has got a real list.
type forbidden struct {
	mu     sync.Mutex
	stores map[string][]toolscache.Store // whose list was refused, by namespace
}

// inNamespace finds the namespace in the API server's refusal. An informer is not told its own.
var inNamespace = regexp.MustCompile(`cannot list resource "[^"]*" in API group "[^"]*" in the namespace "([^"]+)"`)

// informer makes one that starts empty if it may not list, and keeps trying.
func (f *forbidden) informer(source toolscache.ListerWatcher, kind runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
	var informer toolscache.SharedIndexInformer
	server := toolscache.ToListerWatcherWithContext(source)
	informer = toolscache.NewSharedIndexInformer(&toolscache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			list, err := server.ListWithContext(ctx, options)
			if apierrors.IsForbidden(err) && f.note(err, informer.GetStore()) && informer.LastSyncResourceVersion() == "" {
				return &metav1.List{}, nil
			}
			return list, err
		},
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			if options.ResourceVersion == "" && options.SendInitialEvents == nil {
				// After the empty list a watch would bring the objects one by one, and not say when it has brought all.
				return nil, apierrors.NewResourceExpired(fmt.Sprintf("%T has to be listed first", kind))
			}
			return server.WatchWithContext(ctx, options)
		},
	}, kind, resync, indexers)
	return informer
}

// note remembers and reports a refusal, if it is about one namespace.
func (f *forbidden) note(refusal error, store toolscache.Store) bool {
	found := inNamespace.FindStringSubmatch(refusal.Error())
	if found == nil {
		return false
	}
	namespace := found[1]
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.stores == nil {
		f.stores = map[string][]toolscache.Store{}
	}
	if !slices.Contains(f.stores[namespace], store) {
		f.stores[namespace] = append(f.stores[namespace], store)
	}
	metricForbidden.WithLabelValues(namespace).Inc()
	ctrl.Log.Error(refusal, "a namespace cannot be watched: give the operator its RoleBinding there, or remove it from --watch-namespaces", "namespace", namespace)
	return true
}

// skips reports whether a cache of the namespace is still empty for want of rights.
func (f *forbidden) skips(namespace string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.ContainsFunc(f.stores[namespace], func(s toolscache.Store) bool { return s.LastStoreSyncResourceVersion() == "" })
}
