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

func request(namespace string, i int) ctrl.Request {
	return ctrl.Request{NamespacedName: types.NamespacedName{Namespace: namespace, Name: fmt.Sprint(i)}}
}

// A tenant's clusters hang, as many as there are workers and more: those of others
// are reconciled at once.
func TestHungNamespaceHoldsUpNobodyElse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, end := context.WithCancel(t.Context())
		passed := 0
		f := fairly(reconcile.Func(func(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
			if req.Namespace == "tenant" {
				<-ctx.Done()
			} else {
				passed++
			}
			return ctrl.Result{}, nil
		}), NewRoom(), nil)
		waiting := make(chan time.Duration, 2*concurrency)
		for i := range 2 * concurrency {
			go func() {
				result, _ := f.Reconcile(ctx, request("tenant", i))
				waiting <- result.RequeueAfter
			}()
		}
		synctest.Wait()
		if held := 2*concurrency - len(waiting); held != concurrency/2 {
			t.Errorf("one namespace holds %d of %d workers", held, concurrency)
		}
		if result, _ := f.Reconcile(ctx, request("other", 0)); passed != 1 || result.RequeueAfter != 0 {
			t.Error("a cluster of another namespace had to wait")
		}
		end()
		synctest.Wait()
		if len(f.busy) != 0 {
			t.Errorf("nobody works, and %v are held", f.busy)
		}
	})
}

// However many namespaces are hostile, the next one finds a worker.
func TestManyHungNamespaces(t *testing.T) {
	f := fairly(nil, NewRoom(), nil)
	for tenant := range 5 {
		for i := range concurrency {
			f.enter(request(fmt.Sprint("tenant", tenant), i).NamespacedName)
		}
	}
	if f.all >= concurrency || f.enter(request("other", 0).NamespacedName) != 0 {
		t.Errorf("%d of %d workers are taken: %v", f.all, concurrency, f.busy)
	}
}

// A cluster that wants to be looked at without end is looked at twice a second, once it
// has had more passes than the longest rollout takes. What is at rest costs no memory.
func TestPassesOfOneCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		passed := 0
		f := fairly(reconcile.Func(func(context.Context, ctrl.Request) (ctrl.Result, error) {
			passed++
			return ctrl.Result{RequeueAfter: soon}, nil
		}), NewRoom(), nil)
		for began := time.Now(); time.Since(began) < time.Minute; {
			result, _ := f.Reconcile(t.Context(), request("tenant", 0))
			time.Sleep(result.RequeueAfter)
		}
		if most := bounds.Passes + 60*bounds.PassesPerSecond + 1; passed < bounds.Passes || passed > most {
			t.Errorf("%d passes in a minute, not at most %d", passed, most)
		}
		time.Sleep(time.Hour)
		_, _ = f.Reconcile(t.Context(), request("other", 0))
		if len(f.passes) != 1 {
			t.Errorf("%d clusters are remembered", len(f.passes))
		}
	})
}

// A tenant gives pods of a megabyte the labels of members, but not the one by which caches take them. The list
// that confirms an action has them all. It is not read to its end, and the cluster says why.
func TestLongListsAreNotRead(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		pods, large := 1, strings.Repeat("x", 1<<20)
		if strings.Contains(r.URL.Path, "/tenant/") {
			pods = 2 * bounds.MaxReads >> 20
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"kind": "PodList", "apiVersion": "v1", "items": [{}`)
		for range pods {
			_, _ = fmt.Fprintf(w, `, {"status": {"message": "%s"}}`, large)
		}
		_, _ = io.WriteString(w, "]}")
	}))
	defer server.Close()
	api := corev1client.NewForConfigOrDie(&rest.Config{Host: server.URL, WrapTransport: bounds.Events, QPS: -1})
	var told []string
	f := fairly(reconcile.Func(func(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
		_, err := api.Pods(req.Namespace).List(ctx, metav1.ListOptions{})
		return ctrl.Result{}, err
	}), NewRoom(), func(_ context.Context, name types.NamespacedName, _ string) error {
		told = append(told, name.Namespace)
		return nil
	})
	// What a pass has read counts no longer than it runs.
	for _, namespace := range append([]string{"tenant"}, slices.Repeat([]string{"other"}, 2*bounds.MaxReads>>20)...) {
		if _, err := f.Reconcile(t.Context(), request(namespace, 0)); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(told, []string{"tenant"}) {
		t.Errorf("these were told that their namespace is too large: %v", told)
	}
}
