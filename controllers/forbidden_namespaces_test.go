//go:build envtest

package controllers

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// TestForbiddenNamespace verifies that other namespaces are reconciled at once while a tenant has revoked some of the
// operator's permissions. The tenant's namespace is reconciled when the permissions are restored, and never with an
// incomplete cache.
func TestForbiddenNamespace(t *testing.T) {
	t.Parallel()
	const otherNamespace, tenantNamespace, operatorUser = "forbidden-honest", "forbidden-tenant", "forbidden-operator"
	allow := func(namespace, resource string) {
		objectMeta := metav1.ObjectMeta{Namespace: namespace, Name: resource}
		create(t, &rbacv1.Role{ObjectMeta: objectMeta, Rules: []rbacv1.PolicyRule{
			{APIGroups: []string{""}, Resources: []string{resource}, Verbs: []string{"list", "watch"}},
		}})
		create(t, &rbacv1.RoleBinding{
			ObjectMeta: objectMeta, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: resource}, Subjects: []rbacv1.Subject{{Kind: "User", Name: operatorUser}},
		})
	}
	for _, namespace := range []string{otherNamespace, tenantNamespace} {
		create(t, &corev1.Namespace{Name: namespace})
		create(t, &corev1.ConfigMap{Namespace: namespace, Name: "0"})
		allow(namespace, "pods")
	}
	allow(otherNamespace, "configmaps")
	budget := NewCacheBudget()
	caches := startCaches(t, operatorUser, CacheOptions([]string{otherNamespace, tenantNamespace}, budget), &corev1.Pod{}, &corev1.ConfigMap{})
	f := newFairReconciler(reconcile.Func(func(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
		return ctrl.Result{}, caches.Get(ctx, req.NamespacedName, &corev1.ConfigMap{})
	}), budget, nil)
	isReconciled := func(namespace string) wait.ConditionWithContextFunc {
		return func(ctx context.Context) (bool, error) {
			result, err := f.Reconcile(ctx, newRequest(namespace, 0))
			return result.RequeueAfter == 0, err
		}
	}
	if err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, time.Minute, true, isReconciled(otherNamespace)); err != nil {
		t.Fatalf("the other namespace: %v", err)
	}
	if done, err := isReconciled(tenantNamespace)(t.Context()); done {
		t.Fatalf("a namespace was reconciled with an empty cache: %v", err)
	}
	if !metricForbiddenLists.DeleteLabelValues(tenantNamespace) {
		t.Error("the forbidden list request was not counted")
	}
	allow(tenantNamespace, "configmaps")
	if err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, 2*time.Minute, true, isReconciled(tenantNamespace)); err != nil {
		t.Fatalf("after the permissions were restored: %v", err)
	}
}

// startCaches starts caches as the given user and waits until they have synced, as the manager does before it starts
// controllers.
func startCaches(t *testing.T, user string, options cache.Options, kinds ...client.Object) cache.Cache {
	t.Helper()
	config := rest.CopyConfig(testEnv.Config)
	config.Impersonate.UserName = user
	caches, err := cache.New(config, options)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for _, kind := range kinds {
		if _, err := caches.GetInformer(ctx, kind); err != nil {
			t.Fatal(err)
		}
	}
	go func() { _ = caches.Start(t.Context()) }() // If Start fails, WaitForCacheSync fails too.
	if !caches.WaitForCacheSync(ctx) {
		t.Fatal("the caches did not sync")
	}
	return caches
}
