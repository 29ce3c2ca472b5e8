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

// A tenant leaves the operator a part of its rights. Other namespaces are reconciled at once. The tenant's is when the
// rights are back, and never while its cache lacks something.
func TestForbiddenNamespace(t *testing.T) {
	t.Parallel()
	const honest, tenant, operator = "forbidden-honest", "forbidden-tenant", "forbidden-operator"
	allow := func(namespace, resource string) {
		named := metav1.ObjectMeta{Namespace: namespace, Name: resource}
		create(t, &rbacv1.Role{ObjectMeta: named, Rules: []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{resource}, Verbs: []string{"list", "watch"}}}})
		create(t, &rbacv1.RoleBinding{ObjectMeta: named, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: resource}, Subjects: []rbacv1.Subject{{Kind: "User", Name: operator}}})
	}
	for _, namespace := range []string{honest, tenant} {
		create(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}})
		create(t, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "0"}})
		allow(namespace, "pods")
	}
	allow(honest, "configmaps")
	room := NewRoom()
	caches := startCaches(t, operator, Cache([]string{honest, tenant}, room), &corev1.Pod{}, &corev1.ConfigMap{})
	f := fairly(reconcile.Func(func(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
		return ctrl.Result{}, caches.Get(ctx, req.NamespacedName, &corev1.ConfigMap{})
	}), room, nil)
	reconciled := func(namespace string) wait.ConditionWithContextFunc {
		return func(ctx context.Context) (bool, error) {
			result, err := f.Reconcile(ctx, request(namespace, 0))
			return result.IsZero(), err
		}
	}
	if err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, time.Minute, true, reconciled(honest)); err != nil {
		t.Fatalf("the other namespace: %v", err)
	}
	if done, err := reconciled(tenant)(t.Context()); done {
		t.Fatalf("a namespace was reconciled with an empty cache: %v", err)
	}
	if !metricForbidden.DeleteLabelValues(tenant) {
		t.Error("no metric tells of it")
	}
	allow(tenant, "configmaps")
	if err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, 2*time.Minute, true, reconciled(tenant)); err != nil {
		t.Fatalf("with its rights back: %v", err)
	}
}

// startCaches returns when controllers would start.
func startCaches(t *testing.T, user string, options cache.Options, kinds ...client.Object) cache.Cache {
	t.Helper()
	as := rest.CopyConfig(server.Config)
	as.Impersonate.UserName = user
	caches, err := cache.New(as, options)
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
	go func() { _ = caches.Start(t.Context()) }() // a failure shows below
	if !caches.WaitForCacheSync(ctx) {
		t.Fatal("the caches are not filled")
	}
	return caches
}
