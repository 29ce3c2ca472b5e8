//go:build envtest

package controllers

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/internal/lib/bounds"
)

func newRequest(namespace string, i int) ctrl.Request {
	return ctrl.Request{NamespacedName: types.NamespacedName{Namespace: namespace, Name: fmt.Sprint(i)}}
}

// TestHungNamespaceDoesNotBlockOthers verifies that other namespaces are reconciled at once while one tenant has more
// hanging clusters than there are workers.
func TestHungNamespaceDoesNotBlockOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		reconciles := 0
		f := newFairReconciler(reconcile.Func(func(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
			if req.Namespace == "tenant" {
				<-ctx.Done()
			} else {
				reconciles++
			}
			return ctrl.Result{}, nil
		}), NewCacheBudget(), nil)
		requeueDelays := make(chan time.Duration, 2*maxWorkers)
		for i := range 2 * maxWorkers {
			go func() {
				result, _ := f.Reconcile(ctx, newRequest("tenant", i))
				requeueDelays <- result.RequeueAfter
			}()
		}
		synctest.Wait()
		if busyWorkers := 2*maxWorkers - len(requeueDelays); busyWorkers != maxWorkers/2 {
			t.Errorf("one namespace holds %d of %d workers", busyWorkers, maxWorkers)
		}
		if result, _ := f.Reconcile(ctx, newRequest("other", 0)); reconciles != 1 || result.RequeueAfter != 0 {
			t.Error("a cluster of another namespace had to wait")
		}
		cancel()
		synctest.Wait()
		if len(f.busyWorkers) != 0 {
			t.Errorf("no reconcile is running, but workers are reserved: %v", f.busyWorkers)
		}
	})
}

// TestManyHungNamespaces verifies that a worker remains free after several hostile namespaces have taken their full share.
func TestManyHungNamespaces(t *testing.T) {
	f := newFairReconciler(nil, NewCacheBudget(), nil)
	for tenant := range 5 {
		for i := range maxWorkers {
			f.acquireWorker(newRequest(fmt.Sprint("tenant", tenant), i).NamespacedName)
		}
	}
	if f.totalBusyWorkers >= maxWorkers || f.acquireWorker(newRequest("other", 0).NamespacedName) != 0 {
		t.Errorf("%d of %d workers are taken: %v", f.totalBusyWorkers, maxWorkers, f.busyWorkers)
	}
}

// TestReconcileRateLimit verifies that a cluster that requeues forever is limited to two reconciles a second, after a
// burst that suffices for the longest rollout. The limiters of idle clusters are freed.
func TestReconcileRateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reconciles := 0
		f := newFairReconciler(reconcile.Func(func(context.Context, ctrl.Request) (ctrl.Result, error) {
			reconciles++
			return ctrl.Result{RequeueAfter: nextActionDelay}, nil
		}), NewCacheBudget(), nil)
		for start := time.Now(); time.Since(start) < time.Minute; {
			result, _ := f.Reconcile(t.Context(), newRequest("tenant", 0))
			time.Sleep(result.RequeueAfter)
		}
		if limit := bounds.ReconcileBurst + 60*bounds.ReconcilesPerSecond + 1; reconciles < bounds.ReconcileBurst || reconciles > limit {
			t.Errorf("%d reconciles in a minute, want at most %d", reconciles, limit)
		}
		time.Sleep(time.Hour)
		_, _ = f.Reconcile(t.Context(), newRequest("other", 0))
		if len(f.limiters) != 1 {
			t.Errorf("got %d rate limiters, want 1", len(f.limiters))
		}
	})
}

// TestLongListsAreNotRead verifies that an oversized list is aborted and reported. A tenant can create pods of a
// megabyte with the member labels but without the label that the cache selects. The live list that confirms an action
// includes them all.
func TestLongListsAreNotRead(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		pods, padding := 1, strings.Repeat("x", 1<<20)
		if strings.Contains(r.URL.Path, "/tenant/") {
			pods = 2 * bounds.MaxReadBytes >> 20
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"kind": "PodList", "apiVersion": "v1", "items": [{}`)
		for range pods {
			_, _ = fmt.Fprintf(w, `, {"status": {"message": "%s"}}`, padding)
		}
		_, _ = io.WriteString(w, "]}")
	}))
	defer server.Close()
	api := corev1client.NewForConfigOrDie(&rest.Config{Host: server.URL, WrapTransport: bounds.WrapTransport, QPS: -1})
	var reportedNamespaces []string
	f := newFairReconciler(reconcile.Func(func(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
		_, err := api.Pods(req.Namespace).List(ctx, metav1.ListOptions{})
		return ctrl.Result{}, err
	}), NewCacheBudget(), func(_ context.Context, name types.NamespacedName, _ string) error {
		reportedNamespaces = append(reportedNamespaces, name.Namespace)
		return nil
	})
	// Bytes count against the read budget only until their reconcile returns.
	for _, namespace := range append([]string{"tenant"}, slices.Repeat([]string{"other"}, 2*bounds.MaxReadBytes>>20)...) {
		if _, err := f.Reconcile(t.Context(), newRequest(namespace, 0)); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(reportedNamespaces, []string{"tenant"}) {
		t.Errorf("namespaces reported as too large: %v, want only tenant", reportedNamespaces)
	}
}
