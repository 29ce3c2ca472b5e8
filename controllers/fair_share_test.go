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
