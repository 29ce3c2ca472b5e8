package controllers

import (
	"context"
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

	"github.com/quorate/quorate/internal/operator/resource"
)

// forbiddenNamespaces tracks the namespaces of --watch-namespaces in which the operator may not list some kind. The
// operator's RoleBinding is deleted with its namespace, and a tenant can change it at any time. No controller starts
// until all caches have synced, so a forbidden cache starts empty. Its namespace is not reconciled until a list succeeds.
type forbiddenNamespaces struct {
	mu     sync.Mutex
	stores map[string][]toolscache.Store // informer stores whose list request was forbidden, by namespace
}

// forbiddenNamespacePattern extracts the namespace from a Forbidden error, because the informer constructor does not
// receive it.
var forbiddenNamespacePattern = regexp.MustCompile(`cannot list resource "[^"]*" in API group "[^"]*" in the namespace "([^"]+)"`)

// newInformer creates an informer that starts empty if its first list request is forbidden, and keeps retrying.
func (f *forbiddenNamespaces) newInformer(
	source toolscache.ListerWatcher, kind runtime.Object, resync time.Duration, indexers toolscache.Indexers,
) toolscache.SharedIndexInformer {
	var informer toolscache.SharedIndexInformer
	delegate := toolscache.ToListerWatcherWithContext(source)
	informer = toolscache.NewSharedIndexInformer(&toolscache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			list, err := delegate.ListWithContext(ctx, options)
			if apierrors.IsForbidden(err) && f.recordError(err, informer.GetStore()) && informer.LastSyncResourceVersion() == "" {
				return &metav1.List{}, nil
			}
			return list, err
		},
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			if options.ResourceVersion == "" && options.SendInitialEvents == nil {
				// Force a new list. After the empty list, a watch would deliver the objects one by one, and not signal
				// when the cache is complete.
				return nil, apierrors.NewResourceExpired(resource.KindOf(kind) + " has to be listed first")
			}
			return delegate.WatchWithContext(ctx, options)
		},
	}, kind, resync, indexers)
	return informer
}

// recordError records, logs and counts a Forbidden error. It returns false and does nothing if the error names no
// namespace.
func (f *forbiddenNamespaces) recordError(err error, store toolscache.Store) bool {
	match := forbiddenNamespacePattern.FindStringSubmatch(err.Error())
	if match == nil {
		return false
	}
	namespace := match[1]
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.stores == nil {
		f.stores = map[string][]toolscache.Store{}
	}
	if !slices.Contains(f.stores[namespace], store) {
		f.stores[namespace] = append(f.stores[namespace], store)
	}
	metricForbiddenLists.WithLabelValues(namespace).Inc()
	ctrl.Log.Error(err, "a namespace cannot be watched: give the operator its RoleBinding there, or remove it from --watch-namespaces",
		"namespace", namespace)
	return true
}

// hasUnsyncedCache reports whether a cache of the namespace is still empty because of missing permissions.
func (f *forbiddenNamespaces) hasUnsyncedCache(namespace string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.ContainsFunc(f.stores[namespace], func(s toolscache.Store) bool { return s.LastStoreSyncResourceVersion() == "" })
}
